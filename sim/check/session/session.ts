/** The verdict on a guarantee that each session is given. Who wrote what was seen is chosen where values do not tell it, and chosen again where that cannot be. */
import { getOrAdd } from "../../data/maps.ts";
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import { Arrangement } from "../order/arrange.ts";
import { LiveOrder } from "../order/live-order.ts";
import { FIRST } from "../order/sights.ts";
import { failureAt, type LegalOrder, type Verdict } from "../verdict.ts";
import { count } from "../words.ts";
import { Course } from "./course.ts";
import { guarantees } from "./duties.ts";
import type { Sight } from "./seen.ts";
import { told } from "./told.ts";
import type { Conflict } from "./walk.ts";
import { worded } from "../worded.ts";

export type SessionLevel = keyof typeof guarantees;

export const GUARANTEES = Object.keys(guarantees) as readonly SessionLevel[];

/** `isTimed`: each session's order of writes keeps real time, too. */
export function judgeSessions(level: SessionLevel, isTimed: boolean, operations: readonly Operation[], model: Model, budget: number): Verdict {
  const attempt = (isPresent: boolean, most: number, keepsSessionOrder = true): Attempt => {
    const course = new Course(operations, model, guarantees[level], isTimed, isPresent, keepsSessionOrder);
    return { course, found: search(course, most) };
  };
  // Of values that were written often, few were there when they were seen. Only where the order between sessions says nothing were others.
  const likely = attempt(true, isTimed ? budget : Math.min(budget, TRIED_FIRST * operations.length));
  const inSessionOrder = isTimed || likely.found.outcome === "pass" ? likely : attempt(false, budget);
  // In Terry et al., only monotonic writes orders a session's writes. A store whose clocks disagree may order them
  // otherwise, and a read that follows its reported order does not go back.
  const mayFollowVersions = level === "monotonicReads" && !isTimed && inSessionOrder.found.outcome === "fail" &&
    inSessionOrder.course.reported.coversAllReads;
  const byVersions = mayFollowVersions ? attempt(false, budget, false) : undefined;
  const { course, found } = byVersions && byVersions.found.outcome !== "fail" ? byVersions : inSessionOrder;
  const { outcome, explored, conflict } = found;
  const base = { consistency: isTimed ? `${level}(realTime)` : level, model: model.name, algorithm: "a write order for each session", basis: course.reported.basis, operations: operations.length };
  if (outcome === "fail") return { ...base, verdict: outcome, explored, ...failureOf(conflict!, course) };
  if (outcome === "unknown") return { ...base, verdict: outcome, explored, detail: `the search budget ran out after ${count(explored, "configuration")}` };
  const detail = `no violation in ${count(operations.length, "operation")} from ${count(course.sessions.length, "session")}`;
  return { ...base, verdict: outcome, explored, detail, witness: witnessOf(course), ...sourcesOf(course) };
}

/** How often a history is gone through on an assumption. */
const TRIED_FIRST = 100;

interface Attempt {
  readonly course: Course;
  readonly found: Found;
}

interface Found {
  readonly outcome: "pass" | "fail" | "unknown";
  /** In operations that were gone through. */
  readonly explored: number;
  readonly conflict: Conflict | undefined;
}

/** Whoever cannot have seen something is taken not to have, until nothing is left to be seen, or nothing is wrong (see order/arrange.ts). */
function search(course: Course, budget: number): Found {
  const { sights } = course;
  const size = Math.max(1, sights.operations.length);
  const arrangement = new Arrangement(new LiveOrder([]));
  /** By reader and write: the side that says that it was seen; the other says that it was not. */
  const sides = new Map<number, Map<number, number>>();
  const seen = ([reader, write]: Sight): number[] => {
    if (!sights.isOpen(reader)) return [];
    const ofReader = getOrAdd(sides, reader, () => new Map<number, number>());
    if (!ofReader.has(write)) ofReader.set(write, arrangement.choice([], []));
    return [ofReader.get(write)!];
  };
  /** Of one that leaves nothing to choose; or of the last, with all that stood in the way of its reader. */
  let conflict: Conflict | undefined;
  let isCertain = false;
  const involved = new Map<number, ReadonlySet<number>>();
  const { outcome, explored } = arrangement.run(Math.ceil(budget / size), () => {
    const leftOut = new Map([...sides].map(([reader, ofReader]) => [reader, new Set([...ofReader].flatMap(([write, side]) => (arrangement.isTaken(side) ? [] : [write])))]));
    for (const found of course.review(leftOut)) {
      const ways = [...found.sights.flatMap(seen).map((side) => side ^ 1), ...(found.others ?? []).flatMap(seen)];
      for (const reader of new Set([found.reader, ...found.sights.map(([one]) => one)])) involved.set(reader, new Set([...(involved.get(reader) ?? []), ...found.involved]));
      const others = [...involved.get(found.reader)!].filter((number) => number !== found.reader);
      if (!isCertain) conflict = ways.length === 0 ? found : { reader: found.reader, involved: [...others, found.reader], sights: found.sights };
      isCertain ||= ways.length === 0;
      arrangement.demand(...ways);
    }
  });
  return { outcome, explored: Math.max(1, explored) * size, conflict };
}

function failureOf(conflict: Conflict, { reported, seen, sights, versionOf }: Course): Pick<Verdict, "detail" | "sentence" | "failure"> {
  const { operations } = sights;
  const { duty, reader } = conflict;
  const versions = conflict.isByVersion === true ? ([reported.seen(reader, seen.by(reader))!, versionOf(duty!)!] as const) : undefined;
  return { ...worded(told(conflict, operations, versions)), failure: failureAt(conflict.involved.map((number) => operations[number]!)) };
}

/** One order for all sessions, and one of their own for those that it does not explain; made when it is looked at. */
function witnessOf(course: Course): LegalOrder[] {
  const { operations } = course.sights;
  const indices = (order: readonly number[]): number[] => order.map((number) => operations[number]!.index);
  const own = course.apart.map((part): LegalOrder => ({
    part: operations[course.sessions[part.session]!.events[0]!]!.client,
    get order() {
      return indices(course.orderOf(part));
    },
  }));
  return [{ part: "", order: indices(course.probableOrder()) }, ...own];
}

/** Where values do not tell whose write was seen. */
function sourcesOf({ seen, sights }: Course): Pick<Verdict, "sources"> {
  const { operations } = sights;
  const open = [...operations.keys()].filter((reader) => sights.isReader(reader) && sights.isOpen(reader));
  return open.length === 0 ? {} : { sources: open.map((reader) => [operations[reader]!.index, operations[seen.by(reader)]?.index ?? FIRST]) };
}
