import { increment } from "../../data/maps.ts";

/** How long a resource is busy within a window. Work is booked when it starts, and cancelled if it is cut short. */
export class BusyTime {
  readonly #fromNs: number;
  readonly #untilNs: number;
  #totalNs = 0;
  /** The bookings that may not have ended, in case the run ends before the window does. */
  #open: (readonly [fromNs: number, untilNs: number, weight: number])[] = [];
  /** The length at which `#open` is next cleared of the bookings that have ended. */
  #pruneAt = 64;
  readonly #stepNs: number;
  /** The busy time in each step of the window. */
  readonly #steps = new Map<number, number>();

  constructor(fromNs: number, untilNs: number, stepNs = Number.MAX_SAFE_INTEGER) {
    this.#stepNs = stepNs;
    this.#fromNs = fromNs;
    this.#untilNs = untilNs;
  }

  /** `weight` is the share of the resource that the work takes. A negative one cancels a booking. */
  book(nowNs: number, untilNs: number, weight: number, fromNs = nowNs): void {
    this.#totalNs += weight * this.#overlap(fromNs, untilNs);
    const first = Math.max(0, Math.floor((fromNs - this.#fromNs) / this.#stepNs));
    for (let step = first; this.#startOf(step) < Math.min(untilNs, this.#untilNs); step += 1) {
      const busyNs = this.#overlap(Math.max(fromNs, this.#startOf(step)), Math.min(untilNs, this.#startOf(step + 1)));
      increment(this.#steps, step, weight * busyNs);
    }

    this.#open.push([fromNs, untilNs, weight]);
    if (this.#open.length < this.#pruneAt) return;
    this.#open = this.#open.filter((booking) => booking[1] > nowNs);
    this.#pruneAt = 64 + 2 * this.#open.length;
  }

  /** The busy share of the window up to now, from 0 to 1. Undefined before the window. */
  share(nowNs: number): number | undefined {
    const lengthNs = this.#overlap(0, nowNs);
    if (lengthNs === 0) return undefined;
    let busyNs = this.#totalNs;
    // The total includes the parts of bookings that still lie in the future.
    for (const [fromNs, untilNs, weight] of this.#open) {
      busyNs -= weight * this.#overlap(Math.max(fromNs, nowNs), untilNs);
    }
    return Math.min(1, Math.max(0, busyNs / lengthNs));
  }

  /** The periods, of whole steps, in which it was busy for at least this share of the time. */
  periodsAbove(share: number, nowNs: number): { fromNs: number; untilNs: number }[] {
    const periods: { fromNs: number; untilNs: number }[] = [];
    for (const [step, busyNs] of [...this.#steps].sort(([a], [b]) => a - b)) {
      const period = { fromNs: this.#startOf(step), untilNs: this.#startOf(step + 1) };
      if (busyNs < share * this.#stepNs || period.untilNs > nowNs) continue;
      const last = periods.at(-1);
      if (last?.untilNs === period.fromNs) last.untilNs = period.untilNs;
      else periods.push(period);
    }
    return periods;
  }

  #startOf(step: number): number {
    return this.#fromNs + step * this.#stepNs;
  }

  #overlap(fromNs: number, untilNs: number): number {
    return Math.max(0, Math.min(untilNs, this.#untilNs) - Math.max(fromNs, this.#fromNs));
  }
}

/** The meter of a node's CPU or disk, or of a link, by its name. Undefined if it is not measured. */
export type MeterOf = (resource: "cpu" | "disk" | "link", name: string) => BusyTime | undefined;
