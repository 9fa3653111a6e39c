/** Folds repeated events as they arrive, so that counts are exact in bounded memory. */
import { formatInstant } from "../../text/times.ts";
import { countOf, formatCount } from "../../text/units.ts";
import type { Moment } from "./moment.ts";

/** So many steps of one event, or changes of one leader, are shown apart. */
export const MOST_ALIKE = 3;
/** A run with at most so many operations is small. */
export const FEW_OPERATIONS = 16;
/** Each decision matters, but a partition of a large cluster causes one for each member. */
const MOST_DECISIONS = 8;

/** The events whose sentences differ only in their source. */
interface Alike {
  readonly first: Moment;
  latest: Moment;
  count: number;
  readonly sources: Set<string>;
  /** Whether the sentence names its source. */
  readonly hasSource: boolean;
}

const withCount = (first: Moment, count: number, latest: Moment, noun = ""): Moment => {
  const until = latest.timeNs > first.timeNs ? `, until ${formatInstant(latest.timeNs, [first.timeNs])}` : "";
  return { ...first, count, text: `${first.text} (the first of ${formatCount(count)}${noun}${until})` };
};

/** The occurrences of one event, from one fault's start to the next one's. */
export class EventSeries {
  readonly #subjects = new Map<string, Alike>();
  /** An event without a declared sentence gets one step, however often it occurs. */
  readonly #isOneStep: boolean;
  #count = 0;
  #previous: Moment | undefined;
  #latest: Moment | undefined;

  constructor(isOneStep = false) {
    this.#isOneStep = isOneStep;
  }

  /** `subject`: the sentence with an empty source. */
  add(moment: Moment, subject: string, source: string): void {
    this.#count += 1;
    this.#previous = this.#latest;
    this.#latest = moment;
    const alike = this.#subjects.get(subject);
    if (alike !== undefined) {
      alike.latest = moment;
      alike.count += 1;
      alike.sources.add(source);
    } else if (this.#subjects.size <= FEW_OPERATIONS) {
      const hasSource = subject !== moment.text;
      this.#subjects.set(subject, { first: moment, latest: moment, count: 1, sources: new Set([source]), hasSource });
    }
  }

  /** `hasFewOperations`: the run is small, so each subject belongs to one of its operations. */
  steps(hasFewOperations: boolean): Moment[] {
    const all = [...this.#subjects.values()];
    const { first } = all[0]!;
    const latest = this.#latest!;
    if (this.#isOneStep) return [this.#count === 1 ? first : withCount(first, this.#count, latest)];
    const most = hasFewOperations ? FEW_OPERATIONS : first.effect === "decision" ? MOST_DECISIONS : MOST_ALIKE;
    if (all.length <= most) return all.flatMap(stepsOfSubject);
    // Without the last election, the reader does not know who leads in the end.
    if (first.effect !== "election") return [withCount(first, this.#count, latest, " such events")];
    return [withCount(first, this.#count - 1, this.#previous!, " such events"), latest];
  }
}

function stepsOfSubject({ first, latest, count, sources, hasSource }: Alike): Moment[] {
  if (count === 1) return [first];
  if (count === 2 && (first.text !== latest.text || first.timeNs !== latest.timeNs)) return [first, latest];
  if (!hasSource || sources.size < count) return [withCount(first, count, latest)];
  return [
    { ...first, count, text: `${first.text}; ${countOf(count - 1, "more node")} by ${formatInstant(latest.timeNs)}` },
  ];
}

/** The elections and step-downs of one group, in such a period. */
export class LeaderSeries {
  #moments: Moment[] = [];
  #elections = 0;

  add(moment: Moment): void {
    if (moment.effect === "election" && ++this.#elections > MOST_ALIKE)
      this.#moments.length = this.#moments.findIndex(({ effect }) => effect === "election") + 1;
    this.#moments.push(moment);
  }

  steps(): Moment[] {
    if (this.#elections <= MOST_ALIKE) return this.#moments;
    const [first, last] = this.#moments.filter(({ effect }) => effect === "election");
    const count = countOf(this.#elections, "leader change");
    return this.#moments.map((one) => {
      if (one === first) return { ...one, count: this.#elections - 1, text: `${one.text} (the first of ${count})` };
      return one === last ? { ...one, text: `${one.text} (the last of ${count})` } : one;
    });
  }
}
