/**
 * The one summary of a run. The report, its verdict, `explain`, a figure's caption and the replay all show parts of what
 * `summaryOfFacts` returns, so they cannot count a harm in different ways.
 *
 * 1. The headline has two sentences at most: a failed check, if any, and then the most important facts.
 * 2. A harm that no expectation covers follows "PASS, but", in the words of its fact. That fact gets a place in the
 *    headline before any other.
 * 3. The facts that are left follow the totals.
 */
import { capitalized } from "../../text/capitalized.ts";
import { formatDuration } from "../../text/units.ts";
import { remarksOf, type RemarkFields } from "../remarks/fields.ts";
import { harmRemark, type Remark } from "../remarks/remark.ts";
import type { StaleReads } from "./data.ts";
import { factKinds, rowOf, type Fact, type FactKind } from "./kinds.ts";
import type { Operations } from "./service.ts";

const MOST_SENTENCES = 2;
/** The metric for the total length of all outages, including partial ones. */
const DOWNTIME = "unavailable.total";
/** A total that exceeds the longest outage by less is the same figure, measured from other edges. */
const NOTABLY_LONGER = 1.1;

/** By the kind of a note: the fact that says the same. */
const NOTES_STATED_BY = new Map<string, FactKind>([
  ["writes.lostHow", "lost"],
  ["writes.undone", "undone"],
]);

/** The fields of a run's result that its summary needs. */
export interface Summarized extends RemarkFields {
  /** The most important first. Absent for services other than a store, and for traces of 0.15 and earlier. */
  readonly facts?: readonly Fact[] | undefined;
  readonly metrics?: { readonly [name: string]: number | null };
  readonly expectations?: readonly { readonly harm?: boolean | undefined }[];
}

/** A check that failed, or showed the harm that its scenario expects. */
export interface StatedCheck {
  readonly name: string;
  /** Without a full stop. */
  readonly sentence: string;
}

/** No text has its last full stop. */
export interface FactSummary {
  /** One entry for the check, and one for each fact. Empty if there is nothing to state. */
  readonly headline: readonly string[];
  /** The facts that the headline had no room for. */
  readonly rest: readonly string[];
  /** The result's remarks, with each harm once and in the words of its fact, and no note that repeats a fact. */
  readonly remarks: readonly Remark[];
}

/** The summary as the replay and a figure get it. */
export interface Headline {
  /** Without the last full stop. Empty if there is nothing to state. */
  readonly text: string;
  /** The facts that it had no room for, each without a full stop. */
  readonly rest: readonly string[];
}

export function summaryOfFacts(result: Summarized, check?: StatedCheck): FactSummary {
  // A trace of a later release may have other kinds.
  const known = (result.facts ?? []).filter(({ kind }) => Object.hasOwn(factKinds, kind));
  const facts = known.filter((fact) => isWorthStating(fact, known, check));
  const { remarks, harms } = remarksInWordsOfFacts(result, known);

  const news = facts.filter((fact) => check === undefined || !rowOf(fact).metrics?.includes(check.name));
  const harmsFirst = news.toSorted((a, b) => Number(harms.has(b)) - Number(harms.has(a)));
  const chosen = harmsFirst.slice(0, check === undefined ? MOST_SENTENCES : MOST_SENTENCES - 1);
  const leading = facts.filter((fact) => chosen.includes(fact));
  const others = facts.filter((fact) => !chosen.includes(fact) && !rowOf(fact).isOnlyInHeadline);

  const sentences = sentencesOf([...leading, ...others]);
  const headline = sentences.slice(0, leading.length);
  if (check !== undefined) headline.unshift(check.sentence);
  return { headline, rest: sentences.slice(leading.length), remarks };
}

function isWorthStating(fact: Fact, facts: readonly Fact[], check: StatedCheck | undefined): boolean {
  if (fact.kind === "completed") return check === undefined;
  if (fact.kind === "slow") return !facts.some(({ kind }) => kind === "lost");
  if (fact.kind === "stale") return !isFresherThanUsual(fact);
  return sameHarmAs(fact, facts) === fact;
}

/** Whether fewer reads were stale than without faults, and those were about as old. */
function isFresherThanUsual({ count, ageNs, isUsual, withoutFaults }: StaleReads): boolean {
  if (withoutFaults === undefined || count >= withoutFaults.count) return false;
  return isUsual === true || ageNs <= NOTABLY_LONGER * withoutFaults.ageNs;
}

/** Writes that were undone and stayed lost are one harm, which the fact `undone` states. Any other fact is its own. */
function sameHarmAs(fact: Fact, facts: readonly Fact[]): Fact {
  if (fact.kind !== "lost" || fact.loss?.how !== "undone" || fact.loss.count !== fact.count) return fact;
  return facts.find(({ kind, count }) => kind === "undone" && count === fact.count) ?? fact;
}

/** A state or a qualifier that an earlier fact has is not repeated. */
function sentencesOf(facts: readonly Fact[]): string[] {
  const stated = new Set<string | undefined>();
  const isNews = (value: unknown): boolean => stated.size < stated.add(JSON.stringify(value)).size;

  return facts.map((fact) => {
    const { state, qualifier }: Partial<Operations> = Object(fact);
    const context = {
      state: isNews(state?.conditions) ? state : undefined,
      qualifier: isNews(qualifier) ? qualifier : undefined,
    };
    const text = rowOf(fact).wording({ ...fact, ...context } as Fact);
    // The names of nodes keep their case.
    return text.replace(/^(a|at|no|reads|the)(?= )/, (word) => capitalized(word));
  });
}

/** `harms` has the facts that a remark now states. */
function remarksInWordsOfFacts(result: Summarized, facts: readonly Fact[]) {
  const given = remarksOf(result);
  const harms = new Set<Fact>();
  const remarks: Remark[] = [];

  for (const remark of [...given, ...overcountRemarks(result, facts)]) {
    if (facts.some(({ kind }) => kind === NOTES_STATED_BY.get(remark.kind))) continue;

    const fact = factBehind(remark, facts);
    if (fact === undefined) {
      remarks.push(remark);
    } else if (!harms.has(fact)) {
      harms.add(fact);
      const statesDowntime = given.some((other) => other.subject === DOWNTIME && factBehind(other, facts) === fact);
      const downtime = statesDowntime ? downtimeText(result, fact) : undefined;
      const text = rowOf(fact).brief?.(fact) ?? remark.text;
      remarks.push({ ...remark, text: downtime === undefined ? text : `${text} (${downtime})` });
    }
  }
  return { remarks, harms };
}

/** Updates that were applied twice qualify a pass, although no expectation can cover them. */
function overcountRemarks({ expectations = [] }: Summarized, facts: readonly Fact[]): Remark[] {
  const fact = facts.find(({ kind }) => kind === "appliedTwice");
  if (fact === undefined || expectations.some(({ harm }) => harm === true)) return [];
  return [harmRemark({ name: "overcounts", text: rowOf(fact).wording(fact) })];
}

function factBehind({ severity, subject }: Remark, facts: readonly Fact[]): Fact | undefined {
  if (severity !== "harm") return undefined;

  const covering = facts.filter(
    (fact) => rowOf(fact).metrics?.includes(subject) || rowOf(fact).covers?.(fact, subject),
  );
  let [first] = covering;
  // A few operations that were waiting at the end do not stand for many that failed.
  const failed = covering.find(({ kind }) => kind === "failed");
  if (first?.kind === "unfinished" && failed !== undefined && failed.count > first.count) first = failed;
  return first && sameHarmAs(first, facts);
}

/** Relates a fact about unserved operations to the length of all outages. Undefined if the fact has that figure. */
export function downtimeText({ metrics = {} }: Summarized, fact: Fact): string | undefined {
  const totalNs = metrics[`${DOWNTIME}Ns`] ?? 0;
  const statedNs = fact.kind === "outage" ? fact.lengthNs : 0;
  return totalNs > NOTABLY_LONGER * statedNs ? `service was degraded for ${formatDuration(totalNs)} in all` : undefined;
}
