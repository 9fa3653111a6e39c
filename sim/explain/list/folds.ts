/**
 * Folds repeated events of a run's timeline into one step, such as "… (the first of 40, until 3s)". Events are folded
 * as they arrive, so that counts are exact in bounded memory.
 *
 * A `Moment` is one step of the timeline. An event's source is the node that emitted it, and its subject is its
 * sentence without the source. So "n1 suspects n3" and "n2 suspects n3" have one subject.
 */
import { formatInstant } from "../../text/times.ts";
import { countOf, formatCount } from "../../text/units.ts";
import type { Moment } from "./moment.ts";

/** Up to this many sentences of one event, or changes of one leader, get separate steps. */
export const MOST_ALIKE = 3;
/** A run with at most this many operations is small. */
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

  /**
   * The steps for the events added so far, of which there must be at least one. `hasFewOperations`: the run is small,
   * so each subject belongs to one of its operations.
   */
  steps(hasFewOperations: boolean): Moment[] {
    const subjects = [...this.#subjects.values()];
    const { first } = subjects[0]!;
    const latest = this.#latest!;

    if (this.#isOneStep) {
      return [
        this.#count === 1 ? first : withCount(first, this.#count, latest, subjects.length > 1 ? " such events" : ""),
      ];
    }

    const usualLimit = first.effect === "decision" ? MOST_DECISIONS : MOST_ALIKE;
    const most = hasFewOperations ? FEW_OPERATIONS : usualLimit;
    if (subjects.length <= most) return subjects.flatMap(stepsOfSubject);

    // Without the last election, the reader does not know which node is the final leader.
    if (first.effect !== "election") return [withCount(first, this.#count, latest, " such events")];
    return [withCount(first, this.#count - 1, this.#previous!, " such events"), latest];
  }
}

/** One or two steps for events with the same subject. If each came from another node, the step counts the nodes. */
function stepsOfSubject({ first, latest, count, sources, hasSource }: Alike): Moment[] {
  if (count === 1) return [first];
  if (count === 2 && (first.text !== latest.text || first.timeNs !== latest.timeNs)) return [first, latest];
  if (!hasSource || sources.size < count) return [withCount(first, count, latest)];
  return [
    { ...first, count, text: `${first.text}; ${countOf(count - 1, "more node")} by ${formatInstant(latest.timeNs)}` },
  ];
}

/** This many changes of leader just before a violation each get a step. */
const MOST_BEFORE_VIOLATION = 10;

/** Folds one group's elections and step-downs, except the last few before a violation. */
export function leaderSteps(moments: readonly Moment[], violationNs = -1): Moment[] {
  const early = moments.filter(({ timeNs }) => timeNs <= violationNs);
  const first = early.filter(({ effect }) => effect === "election").at(-MOST_BEFORE_VIOLATION);
  const from = first === undefined ? 0 : early.indexOf(first);
  return [
    ...withElectionsFolded(early.slice(0, from)),
    ...early.slice(from),
    ...withElectionsFolded(moments.slice(early.length)),
  ];
}

/** Of many elections, keeps only the first and the last, and nothing between them. */
function withElectionsFolded(moments: readonly Moment[]): readonly Moment[] {
  const elections = moments.filter(({ effect }) => effect === "election");
  if (elections.length <= MOST_ALIKE) return moments;
  const first = elections[0]!;
  const last = elections.at(-1)!;
  const count = countOf(elections.length, "leader change");
  return [
    ...moments.slice(0, moments.indexOf(first)),
    { ...first, count: elections.length - 1, text: `${first.text} (the first of ${count})` },
    { ...last, text: `${last.text} (the last of ${count})` },
    ...moments.slice(moments.indexOf(last) + 1),
  ];
}
