/** The report of a hunt without a failure, in ten lines: what was checked, and what was not tested. */
import { neverChecked } from "../../campaign/tally/gaps.ts";
import type { Operations } from "../../campaign/jobs/job.ts";
import type { Untested } from "../../campaign/swarm/untested.ts";
import { countOf, formatCount, formatDuration, formatRatio } from "../../explain/index.ts";
import { RECOVERS, SERVICES } from "../../scenario/services/config.ts";
import { paragraph } from "../output/terminal.ts";
import type { ReportStyle } from "../run/report.ts";
import { actedText } from "./mutants-report.ts";
import type { HuntResult } from "../../app/hunt/result.ts";
import { cpuText } from "../../platform/cpu-time.node.ts";

const MAX_LINES = 10;
/** Warnings are never cut, and do not take the last lines of "Not tested". */
const MIN_UNTESTED_LINES = 3;
const MAX_PARTLY_LINES = 3;

/** One part of "Not tested", with at most this many of its items named. */
type Gap = (maxNamed: number) => string;

/** `conclusion` and `summary` are the first and last lines, as the full report has them. */
export function briefReport(result: HuntResult, conclusion: string, summary: string, style: ReportStyle): string {
  const { paint, columns } = style;
  const lines = [workload(result), ...checks(result)].map((text) => paragraph(text, columns, "", "  "));
  const top = [conclusion, ...lines, ...partlyChecked(result, columns)].join("\n");
  const room = Math.max(MIN_UNTESTED_LINES, MAX_LINES - lineCount(top) - 1);
  return [top, notTested(result, room, style), paint.dim(summary)].join("\n");
}

/** Checks that some runs dropped or relaxed: as many as fit, and a count of the rest. */
function partlyChecked({ untested = [] }: HuntResult, columns: number): string[] {
  const gaps = untested.flatMap(({ dimension, items }) => (dimension === "checks" ? items : []));
  const texts = gaps.map((_, omitted) => {
    const shown = [
      ...gaps.slice(0, gaps.length - omitted),
      ...(omitted > 0 ? [countOf(omitted, "more limitation")] : []),
    ];
    return paragraph(`Partly checked: ${shown.join("; ")}.`, columns, "", "  ");
  });
  const fitting = texts.find((text) => lineCount(text) <= MAX_PARTLY_LINES);
  return fitting === undefined ? texts.slice(-1) : [fitting];
}

const lineCount = (text: string): number => text.split("\n").length;

function workload(result: HuntResult): string {
  const { protocol, operations, faults, wallTimeMs, cpuTimeMs, savedBootRuns, longestFaultNs } = result;
  const injected = Object.entries(faults).reduce((sum, [kind, { times }]) => sum + (kind === "heal" ? 0 : times), 0);
  const { invoked = 0, answered = 0 } = operations ?? {};
  const share = `${formatRatio(answered / Math.max(1, invoked))} ${protocol === SERVICES ? "succeeded" : "got a response"}`;
  const invocations = invoked === 0 ? "no operations" : `${countOf(invoked, "operation")} (${share})`;
  const simulated = `Simulated ${invocations} and ${countOf(injected, "fault")} in ${(wallTimeMs / 1000).toFixed(1)} s${cpuText(cpuTimeMs)}.`;
  const saved = savedBootRuns ? [`${countOf(savedBootRuns, "run")} restarted services from saved boots.`] : [];
  const longest = longestFaultNs ? [`The longest outage lasted ${formatDuration(longestFaultNs)}.`] : [];
  return [simulated, ...testEvidence(operations, additionalRunsIn(result)), ...longest, ...saved].join(" ");
}

export const additionalRunsIn = ({ searches = {} }: Pick<HuntResult, "searches">): number =>
  Object.entries(searches).reduce((sum, [name, count]) => sum + (name === "walks" ? 0 : count), 0);

/** What the test of `services`, the bare search of a CRDT, or the other searches examined. */
export function testEvidence(operations: Partial<Operations> = {}, additionalRuns = 0): string[] {
  const { invoked = 0, assertions = 0, faultsDuringCalls, bareUpdates, bareMerges = 0, walks } = operations;
  const taken = [
    ...(walks === undefined ? [] : [countOf(walks, "walk")]),
    ...(additionalRuns === 0 ? [] : [countOf(additionalRuns, "additional run")]),
  ];
  const hasCalls = invoked > 0 && faultsDuringCalls !== undefined;
  return [
    ...(bareUpdates === undefined
      ? []
      : [`Checked ${countOf(bareUpdates, "update")} and ${countOf(bareMerges, "merge")} without a network.`]),
    ...(hasCalls ? [`${countOf(faultsDuringCalls, "fault")} coincided with a call.`] : []),
    ...(assertions === 0 ? [] : [`${countOf(assertions, "assertion")} held.`]),
    ...(taken.length === 0 ? [] : [`Took ${taken.join(" and ")}.`]),
  ];
}

/** The expectations, each with its number of runs unless all runs checked it. */
export function checkedText({ expected = [], checked, runs, remarks = [], checkGaps }: HuntResult): string {
  if (remarks.some(({ kind }) => kind === "hunt.onlyExceptions")) return "only that no handler throws";
  const withRuns = (name: string, count = runs): string => {
    if (count === runs) return name;
    if (name !== RECOVERS) return `${name} (skipped in ${countOf(runs - count, "run")})`;
    return `${name} (in ${formatCount(count)} of ${countOf(runs, "run")}; the rest had no fault, or could not show a recovery)`;
  };
  const vacuous = neverChecked({ checkGaps }).filter(({ isInvariant, hook }) => !isInvariant && hook === undefined);
  const names = expected.filter((name) => !vacuous.some((gap) => gap.name === name));
  return names.map((name) => withRuns(name, checked?.[name])).join(", ");
}

function checks(result: HuntResult): string[] {
  const { mutant, acted, outages, runs } = result;
  const checked = checkedText(result);
  const exemptions = result.untested?.filter(({ dimension }) => dimension === "exemptions") ?? [];
  const graded = outages && `; ${countOf(outages.caught + outages.missed, "outage")} graded`;
  return [
    ...(checked === "" ? [] : [`Checked: ${checked}${graded ?? ""}.`]),
    ...(exemptions.length === 0 ? [] : [`Exempt: ${exemptions.map(({ detail }) => detail).join("; ")}.`]),
    ...(acted === undefined
      ? []
      : [`The mutant ${mutant} ${acted.times === 0 ? "never triggered" : actedText(acted, runs)}.`]),
  ];
}

/** Names as many items of each list as fit into `room` lines. */
function notTested(result: HuntResult, room: number, { paint, columns }: ReportStyle): string {
  const gaps = gapsOf(result);
  if (gaps.length === 0) return "Add --verbose for the coverage.";
  const textWith = (maxNamed: number): string => {
    const list = gaps.map((gap) => gap(maxNamed)).join("; ");
    return paragraph(`${paint.yellow("Not tested:")} ${list}. Add --verbose for details.`, columns, "", "  ");
  };
  return [Infinity, 8, 6, 5, 4, 3, 2, 1].map(textWith).find((text) => lineCount(text) <= room) ?? textWith(0);
}

function listed(noun: string, items: readonly string[]): Gap[] {
  const gap: Gap = (maxNamed) => {
    if (maxNamed === 0) return countOf(items.length, noun);
    const more = items.length > maxNamed ? ` and ${formatCount(items.length - maxNamed)} more` : "";
    return `${noun}${items.length === 1 ? "" : "s"} (${items.slice(0, maxNamed).join(", ")}${more})`;
  };
  return items.length === 0 ? [] : [gap];
}

/** For names that only the protocol's author knows. */
const counted = (noun: string, count: number, qualifier: string): Gap[] =>
  count === 0 ? [] : [() => `${countOf(count, noun)} ${qualifier}`];

/** Generated runs check only what the protocol declares. */
function undeclared({ protocol, checked, operations }: HuntResult, skipped: readonly string[]): string[] {
  if (operations?.bareUpdates !== undefined) return [];
  if (checked === undefined || protocol === SERVICES || (operations?.invoked ?? 0) === 0) return [];
  const known = [...Object.keys(checked), ...skipped];
  const hasSafety = known.some((name) => !["invariants", "progress", "converged"].includes(name));
  return [...(hasSafety ? [] : ["consistency"]), ...(known.includes("progress") ? [] : ["progress"])];
}

/** The names of a module's own conditions mean something to its author. Those of a bundled protocol do not. */
function unreached({ protocol, neverReached, sometimesNeverReached = [] }: HuntResult): Gap[] {
  const named = /[./]/.test(protocol) ? neverReached : sometimesNeverReached;
  const others = neverReached.filter((name) => !named.includes(name)).length;
  return [...listed("unreached condition", named), ...counted("rare condition", others, "that no run reached")];
}

function uninterrupted({ statements = [] }: HuntResult): string[] {
  return statements.flatMap(({ service, statement, before, after }) => {
    if (before > 0 && after > 0) return [];
    return [`${service}: \`${statement}\`${before > 0 ? " after its effect" : after > 0 ? " before its effect" : ""}`];
  });
}

function gapsOf(result: HuntResult): Gap[] {
  const { untested = [], notAsked = [], leftOut, rulesNeverReached } = result;
  const itemsOf = (wanted: Untested["dimension"]): readonly string[] =>
    untested.find(({ dimension }) => dimension === wanted)?.items ?? [];
  const skipped = [...new Set([...notAsked.map(({ name }) => name), ...leftOut, ...itemsOf("guarantees")])];
  // Checks and timers are named even if there is no room.
  const leastNamed = Math.min(skipped.length, 3);
  const namedTimers = result.protocol === SERVICES ? 2 : Infinity;
  return [
    ...listed("skipped check", skipped).map((gap) => (maxNamed: number) => gap(Math.max(maxNamed, leastNamed))),
    ...listed("timer", itemsOf("timers")).map((gap) => () => `faults that outlast the ${gap(namedTimers)}`),
    ...[...itemsOf("sizes"), ...itemsOf("liveness"), ...itemsOf("searches")].map((text) => () => text),
    ...listed("undeclared guarantee", undeclared(result, skipped)),
    ...unreached(result),
    ...listed("uninterrupted statement", uninterrupted(result)),
    ...listed("action", itemsOf("actions")),
    ...listed("fault", itemsOf("faults")),
    ...listed("ineffective fault", itemsOf("ineffective faults")),
    ...listed("opt-in fault", itemsOf("opt-in faults")),
    ...listed("operation", itemsOf("operations")),
    ...listed("fixed option", itemsOf("options")),
    ...listed("workload", itemsOf("workload")),
    ...(itemsOf("cluster").length === 0 ? [] : [() => "other cluster sizes"]),
    ...counted("code path", rulesNeverReached.length, "that never ran"),
  ];
}
