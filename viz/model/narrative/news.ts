/**
 * What a protocol says of itself that is news in its run: a job that dies, a backup that is promoted, a node that is taken for dead.
 * What it says from the beginning on, or all the time, is its everyday work: that is news only where it ends long before the run does.
 */
import { describeEmitted, type Meanings, type Timeline } from "../../../sim/explain/meaning.ts";
import { formatCount } from "../../../sim/text/units.ts";
import type { TraceEvent, TraceHeader } from "../../../sim/trace/event.ts";
import type { Beat } from "./beats.ts";

/** What happens at most so often is told each time; of anything else the first time. */
const FEW = 5;
/** So many names are followed. Who makes up a new one for every event has no news. */
const MOST_NAMES = 200;
/** Names that are told, the rarest first. */
const MOST_TOLD = 8;
/** In this share of the run after the first word of all, everything is said for the first time. */
const BEGINNING = 0.01;
/** What is repeated within this share of the run is told once. */
const SOON = 0.05;

interface Said {
  count: number;
  /** The first few events, and the last one. */
  readonly events: number[];
  last: number;
}

/** An event to be told, and what its caption ends with. */
interface Chosen {
  readonly event: number;
  readonly rest: string;
}

export class News {
  readonly #said = new Map<string, Said>();

  hear(name: string, event: number): void {
    const said = this.#said.get(name);
    if (said === undefined) {
      if (this.#said.size < MOST_NAMES) this.#said.set(name, { count: 1, events: [event], last: event });
      return;
    }
    said.count += 1;
    said.last = event;
    if (said.events.length < FEW) said.events.push(event);
  }

  /** The most telling first. `eventAt` reads an event in full. */
  tell(
    time: Float64Array,
    header: TraceHeader,
    meanings: Meanings,
    eventAt: (event: number) => TraceEvent | undefined,
    timeline?: Timeline,
  ): Beat[] {
    return this.#choose(time).flatMap(({ event, rest }): Beat[] => {
      const full = eventAt(event);
      return full === undefined
        ? []
        : [{ event, timeNs: full.time, text: describeEmitted(full, header, { meanings, timeline }) + rest }];
    });
  }

  #choose(time: Float64Array): Chosen[] {
    const all = [...this.#said.values()];
    const timeOf = (event: number): number => time[event] as number;
    const endNs = time.at(-1) ?? 0;
    const beginningNs = Math.min(...all.map(({ events }) => timeOf(events[0] as number))) + BEGINNING * endNs;
    const isEveryday = ({ events }: Said): boolean => timeOf(events[0] as number) <= beginningNs;
    const everyday = all.filter(isEveryday);
    const usual = everyday.map(({ count }) => count).sort((a, b) => a - b)[everyday.length >> 1] ?? 0;
    const rare = all
      .filter((said) => !isEveryday(said) && (said.count <= FEW || said.count <= usual / 2))
      .sort((a, b) => a.count - b.count || a.last - b.last);
    if (rare.length > 0) {
      return rare.slice(0, MOST_TOLD).flatMap(({ count, events }) => {
        if (count > FEW) return [{ event: events[0] as number, rest: `; first of ${formatCount(count)} occurrences` }];
        return apart(events, time, SOON * endNs).map((event) => ({ event, rest: "" }));
      });
    }
    const silent = everyday
      .filter(({ count, last }) => count > FEW && timeOf(last) < endNs / 2)
      .sort((a, b) => b.last - a.last);
    return silent
      .slice(0, MOST_TOLD)
      .map(({ count, last }) => ({ event: last, rest: `; last of ${formatCount(count)} occurrences` }));
  }
}

function apart(events: readonly number[], time: Float64Array, leastNs: number): number[] {
  const told: number[] = [];
  for (const event of events) {
    const last = told.at(-1);
    if (last === undefined || (time[event] as number) - (time[last] as number) > leastNs) told.push(event);
  }
  return told;
}
