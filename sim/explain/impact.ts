/**
 * Wording for the impact of faults, shared by the report and the replay.
 *
 * A group (`FaultImpact`) is one fault, or several that overlap or repeat. Its text has a title, a table of the
 * operations in each phase (before, during and after the faults), and two notes: what the clients saw, and how the
 * replicas caught up. Background faults are earlier faults that never ended.
 *
 * The entry point is `impactText`. A group's `effect` is `some` or `none`, or `untested` if no operation ran during its
 * faults. A side is a set of clients or of target nodes whose figures differ from the others'.
 */
import { sumBy } from "../data/sum.ts";
import { harmedIn, hasSlowerMaximum, hasSlowerMedian, isStaler } from "../metrics/impact/compare.ts";
import { phases, type FaultImpact, type Impact, type LagUnit } from "../metrics/impact/record.ts";
import type { OperationImpact, Phase, PhaseFigures, ReplicaCatchUp, SideImpact } from "../metrics/impact/record.ts";
import { isReadOnly } from "../metrics/operations.ts";
import { floorsFor, lengthOf, MIN_OUTAGE_NS, type Outage } from "../metrics/outages/outage.ts";
import type { Utilization } from "../metrics/utilization.ts";
import { isReplica, type Conditions } from "../record/conditions.ts";
import type { CopyNotes } from "../record/copies/notes.ts";
import { formatInstant } from "../text/times.ts";
import { byCount, countOf, formatCount, formatDuration, formatRatio, NOTHING } from "../text/units.ts";
import type { Fact } from "./facts/kinds.ts";
import { outageText, withStatedLength } from "./outages.ts";
import { divergedText } from "./copies.ts";
import { overloadText } from "./overload.ts";
import { listOf } from "./value.ts";
import type { FateRules } from "../metrics/fates/record.ts";

/** One fault of the run. `fault` is its kind, and `name` is the user's name for it, or else the kind again. */
interface Fault {
  readonly name: string;
  readonly fault: string;
  readonly nodes: readonly string[];
  readonly to?: readonly string[];
  readonly command?: unknown;
  readonly fromNs: number;
  readonly untilNs: number | null;
  readonly unavailableNs: number | null;
}

/** The fields of a run's result that the wording needs. */
export interface ImpactFacts {
  readonly facts?: readonly Fact[] | undefined;
  /** Set for a run of services, whose catch-up is never measured. */
  readonly services?: unknown;
  readonly impact?: Impact | undefined;
  readonly disruptions?: readonly { readonly type: string; readonly fromNs: number }[] | undefined;
  readonly conditions?: Conditions | undefined;
  readonly fates?: { readonly copies?: CopyNotes; readonly rules?: FateRules } | undefined;
  readonly faults: readonly Fault[];
  readonly utilization?: readonly Utilization[] | undefined;
  readonly metrics: { readonly [name: string]: number | null };
  readonly virtualTimeNs: number;
}

export interface ImpactText {
  readonly title: string;
  /** The first row has the headings, and a row with one cell names a side. Empty unless `effect` is `some`. */
  readonly table: readonly (readonly string[])[];
  readonly notes: readonly (readonly [label: string, text: string])[];
}

export const IMPACT_LEGEND = "share of operations that succeeded, median latency";

const MOST_NAMES = 5;

/** `n1, n2 and n3`. A list of more than `limit` names ends in a count: `n1, n2, n3, n4 and 3 more`. */
export const namesText = (names: readonly string[], limit = MOST_NAMES): string =>
  listOf(names.length <= limit ? names : [...names.slice(0, limit - 1), `${names.length - limit + 1} more`]);

export const lagText = (count: number, unit: LagUnit): string =>
  countOf(count, unit, unit === "log entry" ? "log entries" : undefined);

/** A command's argument without punctuation: `{ add: ["n4", "n5"] }` becomes `add n4, n5`. */
function argumentText(argument: unknown): string {
  if (argument === null || argument === true) return "";
  if (Array.isArray(argument)) return argument.map(argumentText).join(", ");
  if (typeof argument !== "object") return String(argument);
  return Object.entries(argument)
    .map(([key, value]) => `${key} ${argumentText(value)}`.trimEnd())
    .join(", ");
}

/** `crash n1 and n2 (3 faults)`. All the faults must have the same name. */
function faultText(faults: readonly Fault[]): string {
  const targets = faults.flatMap(({ nodes, to, command }) => {
    // A command's `nodes` only received it, so its argument is shown instead.
    if (command !== undefined) return argumentText(command);
    return to ? `${nodes.join(", ")} → ${to.join(", ")}` : nodes;
  });

  const { name, fault } = faults[0]!;
  const action = `${fault} ${namesText([...new Set(targets)])}`.trimEnd();
  const label = name === fault ? "" : `“${name}”: `;
  const count = faults.length > 1 ? ` (${faults.length} faults)` : "";
  return label + action + count;
}

/** Describes the faults of each name. With more than two names, it only lists the names. */
function faultsText(faults: readonly Fault[]): string {
  const names = [...new Set(faults.map(({ name }) => name))];
  const each = names.map((name) => faultText(faults.filter((fault) => fault.name === name)));
  return names.length > 2 ? `${faults.length} faults (${namesText(names)})` : each.join(" + ");
}

function titleOf({ fromNs, untilNs }: FaultImpact, faults: readonly Fault[], background: readonly Fault[]): string {
  const what = faultsText(faults);
  const together = background.length === 0 ? "" : `, together with the earlier ${faultsText(background)}`;
  const until = untilNs === null ? "the end" : formatInstant(untilNs);
  const when = fromNs === untilNs ? `at ${until}` : `from ${formatInstant(fromNs)} to ${until}`;
  return `${what}, ${when}${together}`;
}

/** The latency of the slowest success, if it stands out from the phase's median and from the earlier phases. */
function tailOf(impact: OperationImpact, phase: Phase): string | undefined {
  const { latency } = impact[phase];
  const earlierPhases = phase === "after" ? [impact.before, impact.during] : [impact.before];
  const isSlowerThanEarlier = earlierPhases.every((earlier) => hasSlowerMaximum(impact[phase], earlier));
  return isSlowerThanEarlier && latency!.maxNs > 2 * latency!.p50Ns ? formatDuration(latency!.maxNs) : undefined;
}

/** The table's rows for one type of operation: its share of successes and its latency, then indented details. */
function rowsOf(impact: OperationImpact, columns: readonly Phase[], isNarrow: boolean): string[][] {
  const tails = columns.map((phase) => tailOf(impact, phase) ?? "");
  const mainCell = (phase: Phase, column: number): string => {
    const { operations, succeeded, latency } = impact[phase];
    if (operations === 0) return NOTHING;

    const share = formatRatio(succeeded / operations) + (phase === "during" ? ` of ${formatCount(operations)}` : "");
    if (latency === null) return share;

    const tail = tails[column] && !isNarrow ? `, max ${tails[column]}` : "";
    return `${share}, ${formatDuration(latency.p50Ns)}${tail}`;
  };

  // A row each for the share of successes that were stale reads, and that were refusals, if there were any.
  const details = (["stale", "refused"] as const).filter((detail) => columns.some((phase) => impact[phase][detail]));
  const detailRows = details.map((detail) => {
    const cells = columns.map((phase) => {
      const figures = impact[phase];
      return figures.succeeded === 0 ? NOTHING : formatRatio(figures[detail]! / figures.succeeded);
    });
    return [`  ${detail}`, ...cells];
  });

  // The age of the stalest read goes below the share of stale reads.
  const agesNs = columns.map((phase) => impact[phase].staleNs);
  if (agesNs.some((ageNs) => ageNs !== undefined)) {
    const cells = agesNs.map((ageNs) => (ageNs === undefined ? NOTHING : `up to ${formatDuration(ageNs)}`));
    detailRows.splice(1, 0, ["  age", ...cells]);
  }

  const tailRows = isNarrow && tails.some(Boolean) ? [["  max", ...tails]] : [];
  return [[impact.operation, ...columns.map(mainCell)], ...tailRows, ...detailRows];
}

/** The heading above the rows of one side: some clients, or the requests that were first sent to some nodes. */
function sideText({ nodes, clients, isAnsweredElsewhere }: SideImpact): string {
  if (nodes.length === 0) return `${byCount(clients.length, "client", "clients")} ${namesText(clients)}:`;
  if (isAnsweredElsewhere) return `first sent to ${namesText(nodes)}:`;
  return `sent to ${namesText(nodes)}${clients.length === 0 ? "" : ` (all requests of ${namesText(clients)})`}:`;
}

/** A column for each phase that had operations. If the sides differ, each side gets its own rows. */
function tableOf({ operations, sides }: FaultImpact, isNarrow: boolean): string[][] {
  const columns = phases.filter((phase) => operations.some((impact) => impact[phase].operations > 0));
  const rowsFor = (impacts: readonly OperationImpact[]): string[][] =>
    impacts.flatMap((impact) => rowsOf(impact, columns, isNarrow));

  const rowsBySide = sides?.flatMap((side) => [[sideText(side)], ...rowsFor(side.operations)]);
  return [["", ...columns], ...(rowsBySide ?? rowsFor(operations))];
}

const hasWrites = ({ operations }: FaultImpact): boolean => operations.some(({ operation }) => !isReadOnly(operation));

const longestOutageOf = ({ outages }: FaultImpact) => outages.toSorted((a, b) => lengthOf(b) - lengthOf(a))[0];

/**
 * `98 of 100 operations succeeded, the slowest in 2s (before: 40ms)`. It draws no conclusion, because without a
 * fault-free run to compare with, a difference may be random. `hasStaleStep`: the report's timeline already counts the
 * group's stale reads.
 */
function figuresText({ operations }: FaultImpact, hasStaleStep: boolean): string {
  const phase = operations.some(({ during }) => during.operations > 0) ? "during" : "after";
  const sum = (countIn: (figures: PhaseFigures) => number): number =>
    sumBy(operations, (impact) => countIn(impact[phase]));
  const slowestNs = (period: Phase): number =>
    Math.max(0, ...operations.map((impact) => impact[period].latency?.maxNs ?? 0));
  const beforeNote = (text: string): string => (slowestNs("before") === 0 ? "" : ` (before: ${text})`);

  const total = sum((figures) => figures.operations);
  const succeeded = sum((figures) => figures.succeeded);
  const refused = sum((figures) => figures.refused);

  let text = `${formatCount(succeeded)} of ${countOf(total, "operation")} ${phase === "after" ? "after it " : ""}succeeded`;
  if (refused > 0) text += ` (${formatCount(refused)} with a refusal)`;
  if (succeeded > 0) {
    text += `, the slowest in ${formatDuration(slowestNs(phase))}${beforeNote(formatDuration(slowestNs("before")))}`;
  }

  const reads = operations.find((impact) => impact[phase].stale);
  if (reads === undefined) return text;
  // The timeline counts them until the last stale read, so a count until the fault's end would differ from it.
  if (hasStaleStep) return `${text}; its stale reads are counted above`;

  const verb = byCount(reads[phase].stale!, " was stale", " were stale");
  return `${text}; ${staleText(reads[phase], verb)}${beforeNote(staleText(reads.before))}`;
}

/** `3 of 40 reads were stale, by up to 2s`, or `none`. */
function staleText({ stale, succeeded: reads, staleNs = 0 }: PhaseFigures, verb = ""): string {
  if (!stale) return "none";
  return `${formatCount(stale)} of ${countOf(reads, "read")}${verb}, by up to ${formatDuration(staleNs)}`;
}

/** Lists the lesser harms, or else gives the figures, because "no outage" alone would read as "no effect". */
function noOutageText(group: FaultImpact, hasStaleStep: boolean): string {
  const { operations, staleClients = [], failoverWaitNs } = group;
  if (failoverWaitNs !== undefined) return `a request waited ${formatDuration(failoverWaitNs)} for a failover`;

  const harms: string[] = [];
  // `blocked` operations succeeded only after the fault, so they are not failures.
  if (operations.some(({ during }) => during.succeeded + during.blocked < during.operations)) harms.push("failures");
  if (operations.some(({ during, before }) => during.refused > before.refused)) harms.push("refusals");

  const gotStaler = ({ during, before }: OperationImpact) =>
    isStaler(during, before) || (during.stale && before.stale === 0);
  if (operations.some(gotStaler)) {
    const readers = staleClients.length > 5 ? countOf(staleClients.length, "client") : staleClients.join(", ");
    harms.push(readers === "" ? "stale reads" : `stale reads (${readers})`);
  }

  // A tail that stands out takes precedence over a higher median.
  const [slowest] = operations
    .filter((impact) => tailOf(impact, "during"))
    .sort((a, b) => b.during.latency!.maxNs - a.during.latency!.maxNs);
  const withSlowerMedian = operations
    .filter(({ during, before }) => hasSlowerMedian(during, before))
    .map(({ operation }) => operation);
  if (slowest !== undefined) harms.push(`${slowest.operation} latency of up to ${tailOf(slowest, "during")}`);
  else if (withSlowerMedian.length > 0) harms.push(`a higher ${listOf(withSlowerMedian)} latency`);

  return harms.length === 0 ? `no outage; ${figuresText(group, hasStaleStep)}` : `no outage, but ${listOf(harms)}`;
}

/** When an outage began, with a note if that was before or after the fault, because it may then have another cause. */
function onsetText(atNs: number, { fromNs, untilNs, outages }: FaultImpact): string {
  const from = `from ${formatInstant(atNs)}`;
  if (atNs < fromNs - MIN_OUTAGE_NS) return `${from} (before the fault began)`;
  if (untilNs === null || untilNs === fromNs || atNs <= untilNs) return from;

  const later = `${from} (${formatDuration(atNs - untilNs)} after the fault ended)`;
  return outages.every((outage) => outage.fromNs > untilNs) ? `no outage during the fault; ${later}` : later;
}

/**
 * Describes the longest outage. If it continued under the next fault, its length is left out: it covers both faults.
 */
function longestText(outage: Outage, group: FaultImpact, { impact, facts }: ImpactFacts): string {
  const onset = onsetText(outage.fromNs, group);
  const next = impact?.groups.find(({ fromNs }) => fromNs > group.fromNs && fromNs < outage.untilNs);
  const isShared = next?.outages.some(({ fromNs }) => fromNs === outage.fromNs);
  if (next === undefined || !isShared) return `${onset}, ${outageText(withStatedLength(outage, facts), "past")}`;
  return `${onset}, an outage that continued under the next fault, at ${formatInstant(next.fromNs)}`;
}

/** The note on what the clients saw: the longest outage, or else the lesser harms or the figures, and then caveats. */
function clientsText(group: FaultImpact, faults: readonly Fault[], facts: ImpactFacts): string {
  const { utilization = [], disruptions = [], metrics } = facts;
  const { effect, operations, outages } = group;
  if (effect === "untested") return "no operation ran during the fault";

  const longest = longestOutageOf(group);
  const hasStaleStep = disruptions.some(
    ({ type, fromNs }) => type === "stale" && fromNs >= group.fromNs && fromNs <= (group.untilNs ?? Infinity),
  );

  const clauses: (string | undefined)[] = [];
  if (effect === "none") clauses.push(figuresText(group, hasStaleStep));
  else if (longest === undefined) clauses.push(noOutageText(group, hasStaleStep));

  if (longest !== undefined) {
    const among = outages.length > 1 ? ` (the longest of ${outages.length} outages)` : "";
    clauses.push(longestText(longest, group, facts) + among);
  }
  if (faults.length === 1) clauses.push(overloadText(faults[0]!, outages, utilization));

  const blocked = sumBy(operations, ({ during }) => during.blocked);
  if (blocked > 0) {
    const threshold = formatDuration(floorsFor(facts.fates?.rules?.timeoutNs).partialNs);
    clauses.push(
      `${countOf(blocked, "operation")} succeeded only after the fault, which blocked each for over ${threshold}`,
    );
  }

  const lostWrites = metrics["writes.lost"];
  if (lostWrites) clauses.push(`the run lost ${countOf(lostWrites, "acknowledged write")}`);

  const hasUnmeasuredReads = operations.some(({ operation, during }) => operation === "read" && during.stale === null);
  if (hasWrites(group) && hasUnmeasuredReads) clauses.push("stale reads are not measured");

  return clauses.filter(Boolean).join("; ");
}

/** When the last replica had caught up. Undefined if one never did, or if that is not known. */
export function caughtUpNs({ catchUp, untilNs }: FaultImpact): number | undefined {
  if (catchUp === undefined || catchUp.some(({ afterNs }) => afterNs === null)) return undefined;
  return untilNs! + Math.max(...catchUp.map(({ afterNs }) => afterNs!));
}

/** `n2 and n3 were up to 430 writes behind`. Replicas with less than a tenth of the largest lag are left out. */
function behindText(replicas: readonly Pick<ReplicaCatchUp, "replica" | "behind">[], unit: LagUnit): string {
  const mostBehind = Math.max(0, ...replicas.map(({ behind }) => behind));
  if (mostBehind === 0) return "none was behind";

  const farBehind = replicas.filter(({ behind }) => 10 * behind >= mostBehind);
  const amount = `${farBehind.some(({ behind }) => behind < mostBehind) ? "up to " : ""}${lagText(mostBehind, unit)}`;
  return `${namesText(farBehind.map(({ replica }) => replica))} ${byCount(farBehind.length, "was", "were")} ${amount} behind`;
}

/** The note on the replicas: how they caught up, which diverged, and which the measurement leaves out. */
export function replicasText(group: FaultImpact, facts: ImpactFacts): string {
  const down = group.downReplicas ?? [];
  const downReplicas = down.filter((node) => isReplica(node, facts.conditions));
  const formerReplicas = [...(group.formerReplicas ?? []), ...down.filter((node) => !downReplicas.includes(node))];

  const leftOut: string[] = [];
  if (downReplicas.length > 0) leftOut.push(`${namesText(downReplicas)} (down)`);
  if (formerReplicas.length > 0) leftOut.push(`${namesText(formerReplicas)} (no longer a replica)`);

  const diverged = facts.fates?.copies?.diverged.filter(({ replica }) => !formerReplicas.includes(replica));
  const parts = [
    catchUpText(group, facts),
    group.lostWrites && divergedText(diverged),
    leftOut.length > 0 && `left out: ${listOf(leftOut)}`,
  ];
  return parts.filter(Boolean).join("; ");
}

/**
 * Qualifies "caught up" if writes were lost. A newer value counts as catching up, although the replica may never have
 * had the write that it replaced.
 */
function exceptionText({ lostWrites }: FaultImpact, { metrics, impact }: ImpactFacts): string {
  if (lostWrites) return `, except for ${countOf(lostWrites, "lost write")}`;

  const hasUnattributedLoss = metrics["writes.lost"] && !impact?.groups.some((group) => group.lostWrites);
  return hasUnattributedLoss ? ", except for any lost writes" : "";
}

/** Whether and when the replicas caught up after the fault, or why that is not known. */
function catchUpText(group: FaultImpact, facts: ImpactFacts): string {
  const { catchUp, untilNs } = group;
  const lag = facts.impact?.lag;
  if (lag === undefined && !hasWrites(group)) return "catch-up is not measured: no client wrote anything";
  if (lag === undefined) return "catch-up is not measured: no replica shows which writes it has";

  if (untilNs === null) {
    const finalLags = lag.replicas
      .filter(({ replica }) => isReplica(replica, facts.conditions))
      .map(({ replica, behind }) => ({ replica, behind: behind.at(-1) ?? 0 }));
    return `the fault never ended; ${behindText(finalLags, lag.unit)} at the end of the run`;
  }
  if (catchUp === undefined) return "no write was acknowledged before the fault ended";

  // Every replica caught up.
  const atNs = caughtUpNs(group);
  if (atNs !== undefined) {
    const exception = exceptionText(group, facts);
    const wasAnyBehind = catchUp.some(({ behind }) => behind > 0);
    const lagAtFaultEnd = `${behindText(catchUp, lag.unit)} at ${formatInstant(untilNs)}`;

    // A paused replica handles all its queued messages in the instant in which it resumes.
    if (atNs === untilNs) {
      return wasAnyBehind
        ? `caught up as soon as the fault ended${exception}; ${lagAtFaultEnd}`
        : `all were up to date when the fault ended${exception}`;
    }

    const caughtUp = `caught up at ${formatInstant(atNs, [untilNs])}, ${formatDuration(atNs - untilNs)} after the fault${exception}`;
    return wasAnyBehind ? `${caughtUp}; ${lagAtFaultEnd}` : caughtUp;
  }

  // At least one replica had not caught up when the run ended.
  // A replica with `behind` of 0 had stored every write when the fault ended, but may not show them all to readers.
  const unfinished = catchUp.filter(({ afterNs }) => afterNs === null);
  const lagging = unfinished.filter(({ behind }) => behind > 0 || facts.fates?.copies === undefined);
  if (lagging.length === 0) {
    return `${namesText(unfinished.map(({ replica }) => replica))} stored every write when the fault ended, but did not show them all at the end of the run`;
  }

  const names = namesText(lagging.map(({ replica }) => replica));
  if (lagging.some(({ isCutOff }) => isCutOff)) return `${names} could not catch up while the earlier fault lasted`;

  const when = `when the run ended, ${formatDuration(facts.virtualTimeNs - untilNs)} after the fault`;
  // If every replica lacks a write, none can supply it, so "had not caught up" would mislead.
  if (lag.unit === "write" && lagging.length === catchUp.length) return `${names} lacked an acknowledged write ${when}`;
  return `${names} had not caught up ${when}`;
}

/** The title, table and notes of one group. With `isNarrow`, the maximum latencies get a separate row. */
export function impactText(group: FaultImpact, facts: ImpactFacts, isNarrow = false): ImpactText {
  const faults = group.faults.map((index) => facts.faults[index]!);
  return {
    title: titleOf(group, faults, group.background?.map((index) => facts.faults[index]!) ?? []),
    table: group.effect === "some" ? tableOf(group, isNarrow) : [],
    notes: [
      ["clients", clientsText(group, faults, facts)],
      ...(facts.services === undefined ? [["replicas", replicasText(group, facts)] as const] : []),
    ],
  };
}

/** Sorts the groups by harmed operations, then by the length of their outages, then by catch-up time. */
export function worstFirst(groups: readonly FaultImpact[]): FaultImpact[] {
  // The count starts at 1, so that any effect ranks above none.
  const directHarm = ({ operations, effect }: FaultImpact): number => {
    if (effect !== "some") return 0;
    return operations.reduce((sum, { during, after }) => sum + harmedIn(during) + harmedIn(after), 1);
  };

  // A group whose fault never ends is also charged with the harm of the later groups that have it in the background.
  const totalHarm = (group: FaultImpact): number =>
    sumBy(
      groups.filter((other) => other === group || other.background?.some((fault) => group.faults.includes(fault))),
      (other) => directHarm(other),
    );

  const outageNs = ({ outages }: FaultImpact): number => sumBy(outages, (outage) => lengthOf(outage));
  const lagNs = ({ catchUp = [] }: FaultImpact): number =>
    Math.max(0, ...catchUp.map(({ afterNs }) => afterNs ?? Number.MAX_SAFE_INTEGER));

  return groups.toSorted((a, b) => totalHarm(b) - totalHarm(a) || outageNs(b) - outageNs(a) || lagNs(b) - lagNs(a));
}
