/** Each item of a protocol's declared work, such as a record or a job, from its acceptance to its end. */
import { getOrAdd } from "../../data/maps.ts";
import { BAD_OUTCOMES } from "./balance.ts";
import { WorkWatch } from "./watch.ts";
import type { Work } from "../../protocol/work.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";

export interface WorkMoment {
  readonly event: number;
  readonly timeNs: number;
  readonly endpoint: number;
}

export interface WorkItem {
  readonly key: string;
  readonly accepted: WorkMoment;
  /** Absent if it is still open, or if it vanished without an event. */
  ended?: WorkMoment & { readonly outcome: "completed" | (typeof BAD_OUTCOMES)[number]; readonly words: string };
  readonly duplicates: WorkMoment[];
}

export class WorkItems implements TraceSink {
  readonly watch: WorkWatch;
  readonly #work: Work;
  readonly #items: WorkItem[] = [];
  readonly #latest = new Map<string, WorkItem>();
  /** By key. A consumer may process a record twice before its producer has the acknowledgement. */
  readonly #duplicates = new Map<string, WorkMoment[]>();
  /** Whether an event accepted several items at once, so that they cannot be listed. */
  hasBatches = false;

  constructor(name: string, work: Work, options: unknown, clients: readonly string[], lateNs?: number) {
    this.#work = work;
    this.watch = new WorkWatch(name, work, options, clients, lateNs);
    this.watch.onItem = (event, key, at, count) => {
      this.hasBatches ||= count !== 1;
      this.#note(event, key, at);
    };
  }

  event(event: TraceEvent): void {
    this.watch.event(event);
  }

  /** Without those whose acceptance a crash undid. */
  get items(): WorkItem[] {
    return this.#items.filter(({ key, ended }) => ended !== undefined || this.watch.statusOf(key) !== undefined);
  }

  #note(event: string, key: string, at: WorkMoment): void {
    const work = this.#work;
    const item = this.#latest.get(key);
    const duplicates = getOrAdd(this.#duplicates, key, () => []);
    if (event === work.duplicated) duplicates.push(at);
    else if (event !== work.accepted) {
      const bad = BAD_OUTCOMES.find((outcome) => Object.hasOwn(work[outcome] ?? {}, event));
      if (item) item.ended = { ...at, outcome: bad ?? "completed", words: bad ? work[bad]![event]! : "completed" };
    } else if (item !== undefined && item.ended?.outcome !== "completed") delete item.ended;
    else {
      this.#items.push({ key, accepted: at, duplicates });
      this.#latest.set(key, this.#items.at(-1)!);
    }
  }
}
