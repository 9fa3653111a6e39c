/** What a session is obliged to see: its own writes, or what it has seen; and why. Operations are numbers, as in order/sights.ts. */
import { getOrAdd } from "../../data/maps.ts";
import type { SessionOrder } from "../order/sessions.ts";
import { compareVersions, type Version } from "../version.ts";

/** A guarantee that sessions are given. */
export interface Guarantee {
  /** What obliges a session. */
  readonly marks: "writes" | "sights";
  /** Whether it obliges, in place of the session itself, whoever has one of its later writes: who saw it, or a comparison that wrote it. */
  readonly isPassedOn: boolean;
  /** Whether each read may be explained by an order of its own. In a session that does one thing at a time one order explains them all. */
  readonly isReadByRead: boolean;
}

/** Of Terry et al., “Session guarantees for weakly consistent replicated data”, PDIS 1994. */
export const guarantees = {
  readYourWrites: { marks: "writes", isPassedOn: false, isReadByRead: true },
  monotonicReads: { marks: "sights", isPassedOn: false, isReadByRead: false },
  monotonicWrites: { marks: "writes", isPassedOn: true, isReadByRead: false },
  writesFollowReads: { marks: "sights", isPassedOn: true, isReadByRead: false },
} satisfies { readonly [level: string]: Guarantee };

/** Somebody who saw a write, and so heard of what had obliged its session; `via`: how one heard of that somebody, where it was no operation of one's own. */
export interface Heard {
  readonly reader: number;
  readonly write: number;
  readonly via: Heard | undefined;
}

/** A write that a session must not fall behind. */
export interface Duty {
  readonly write: number;
  /** Who wrote it, or saw it. */
  readonly by: number;
  /** Undefined where that was the session itself. */
  readonly heard: Heard | undefined;
}

/** Duties by part. Of writes that follow each other the last stands for all. */
export class Duties {
  readonly #order: SessionOrder;
  readonly #versionOf: (duty: Duty) => Version | undefined;
  /** By part: by chain of the writes, and the one with the greatest version. */
  readonly #last = new Map<number, Map<number, Duty>>();
  readonly #newest = new Map<number, Duty>();

  constructor(order: SessionOrder, versionOf: (duty: Duty) => Version | undefined) {
    [this.#order, this.#versionOf] = [order, versionOf];
  }

  add(part: number, duty: Duty): void {
    const { chainOf, placeOf } = this.#order;
    const duties = getOrAdd(this.#last, part, () => new Map<number, Duty>());
    const known = duties.get(chainOf[duty.write]!);
    if (known === undefined || placeOf[known.write]! < placeOf[duty.write]!) duties.set(chainOf[duty.write]!, duty);
    const version = this.#versionOf(duty);
    if (version === undefined) return;
    const newest = this.#newest.get(part);
    if (newest === undefined || compareVersions(this.#versionOf(newest)!, version) < 0) this.#newest.set(part, duty);
  }

  on(part: number): Iterable<Duty> {
    return this.#last.get(part)?.values() ?? [];
  }

  /** The one that a version falls behind, where there is one. */
  newerThan(version: Version, part: number): Duty | undefined {
    const newest = this.#newest.get(part);
    return newest !== undefined && compareVersions(version, this.#versionOf(newest)!) < 0 ? newest : undefined;
  }
}
