/** Wording for the impact of faults, shared by the report and the replay. */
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
export const namesText = (names: readonly string[], most = MOST_NAMES): string =>
  listOf(names.length <= most ? names : [...names.slice(0, most - 1), `${names.length - most + 1} more`]);

export const lagText = (count: number, unit: LagUnit): string =>
  countOf(count, unit, unit === "log entry" ? "log entries" : undefined);

function argumentText(argument: unknown): string {
  if (argument === null || argument === true) return "";
  if (Array.isArray(argument)) return argument.map(argumentText).join(", ");
  if (typeof argument !== "object") return String(argument);
  return Object.entries(argument)
    .map(([key, value]) => `${key} ${argumentText(value)}`.trimEnd())
    .join(", ");
}

/** `crash n1 and n2 (3 faults)`. The faults have one name. */
function faultText(faults: readonly Fault[]): string {
  // A command's `nodes` only received it.
  const targets = faults.flatMap(({ nodes, to, command }) =>
    command !== undefined ? argumentText(command) : to ? `${nodes.join(", ")} → ${to.join(", ")}` : nodes,
  );
  const { name, fault } = faults[0]!;
  const what = `${fault} ${namesText([...new Set(targets)])}`.trimEnd();
  return `${name === fault ? what : `“${name}”: ${what}`}${faults.length > 1 ? ` (${faults.length} faults)` : ""}`;
}

function faultsText(faults: readonly Fault[]): string {
  const names = [...new Set(faults.map(({ name }) => name))];
  const each = names.map((name) => faultText(faults.filter((one) => one.name === name)));
  return names.length > 2 ? `${faults.length} faults (${namesText(names)})` : each.join(" + ");
}

function titleOf({ fromNs, untilNs }: FaultImpact, faults: readonly Fault[], background: readonly Fault[]): string {
  const what = faultsText(faults);
  const together = background.length === 0 ? "" : `, together with the earlier ${faultsText(background)}`;
  const until = untilNs === null ? "the end" : formatInstant(untilNs);
  const when = fromNs === untilNs ? `at ${until}` : `from ${formatInstant(fromNs)} to ${until}`;
  return `${what}, ${when}${together}`;
}

/** The slowest success, if it stands out from the median and from the earlier periods. */
function tailOf(one: OperationImpact, phase: Phase): string | undefined {
  const { latency } = one[phase];
  const earlier = phase === "after" ? [one.before, one.during] : [one.before];
  const standsOut = earlier.every((other) => hasSlowerMaximum(one[phase], other));
  return standsOut && latency!.maxNs > 2 * latency!.p50Ns ? formatDuration(latency!.maxNs) : undefined;
}

function rowsOf(one: OperationImpact, shown: readonly Phase[], isNarrow: boolean): string[][] {
  const tails = shown.map((phase) => tailOf(one, phase) ?? "");
  const cell = (phase: Phase, at: number): string => {
    const { operations, succeeded, latency } = one[phase];
    if (operations === 0) return NOTHING;
    const share = formatRatio(succeeded / operations) + (phase === "during" ? ` of ${formatCount(operations)}` : "");
    if (latency === null) return share;
    return `${share}, ${formatDuration(latency.p50Ns)}${tails[at] && !isNarrow ? `, max ${tails[at]}` : ""}`;
  };
  const details = (["stale", "refused"] as const).filter((what) => shown.some((phase) => one[phase][what]));
  const shares = details.map((what) => [
    `  ${what}`,
    ...shown.map((at) => (one[at].succeeded === 0 ? NOTHING : formatRatio(one[at][what]! / one[at].succeeded))),
  ]);
  const ages = shown.map((at) =>
    one[at].staleNs === undefined ? NOTHING : `up to ${formatDuration(one[at].staleNs)}`,
  );
  if (shown.some((at) => one[at].staleNs !== undefined)) shares.splice(1, 0, ["  age", ...ages]);
  return [
    [one.operation, ...shown.map(cell)],
    ...(isNarrow && tails.some(Boolean) ? [["  max", ...tails]] : []),
    ...shares,
  ];
}

function sideText({ nodes, clients, isAnsweredElsewhere }: SideImpact): string {
  if (nodes.length === 0) return `${byCount(clients.length, "client", "clients")} ${namesText(clients)}:`;
  if (isAnsweredElsewhere) return `first sent to ${namesText(nodes)}:`;
  return `sent to ${namesText(nodes)}${clients.length === 0 ? "" : ` (all requests of ${namesText(clients)})`}:`;
}

function tableOf({ operations, sides }: FaultImpact, isNarrow: boolean): string[][] {
  const shown = phases.filter((phase) => operations.some((one) => one[phase].operations > 0));
  const rows = (some: readonly OperationImpact[]): string[][] => some.flatMap((one) => rowsOf(one, shown, isNarrow));
  return [
    ["", ...shown],
    ...(sides?.flatMap((side) => [[sideText(side)], ...rows(side.operations)]) ?? rows(operations)),
  ];
}

const hasWrites = ({ operations }: FaultImpact): boolean => operations.some(({ operation }) => !isReadOnly(operation));

const longestOf = ({ outages }: FaultImpact) => outages.toSorted((a, b) => lengthOf(b) - lengthOf(a))[0];

/** The figures without a conclusion: without a control run, chance may explain a difference, or hide one. */
function figuresText({ operations }: FaultImpact, hasStaleStep: boolean): string {
  const phase = operations.some(({ during }) => during.operations > 0) ? "during" : "after";
  const sum = (count: (one: PhaseFigures) => number): number => operations.reduce((n, one) => n + count(one[phase]), 0);
  const [all, succeeded, refused] = [
    sum((one) => one.operations),
    sum((one) => one.succeeded),
    sum((one) => one.refused),
  ];
  const slowestNs = (at: Phase): number => Math.max(0, ...operations.map((one) => one[at].latency?.maxNs ?? 0));
  const before = (text: string): string => (slowestNs("before") === 0 ? "" : ` (before: ${text})`);
  const staleText = ({ stale, succeeded: reads, staleNs = 0 }: PhaseFigures, verb = ""): string =>
    stale ? `${formatCount(stale)} of ${countOf(reads, "read")}${verb}, by up to ${formatDuration(staleNs)}` : "none";
  const read = operations.find((one) => one[phase].stale);
  return [
    `${formatCount(succeeded)} of ${countOf(all, "operation")} ${phase === "after" ? "after it " : ""}succeeded`,
    refused > 0 && ` (${formatCount(refused)} with a refusal)`,
    succeeded > 0 &&
      `, the slowest in ${formatDuration(slowestNs(phase))}${before(formatDuration(slowestNs("before")))}`,
    // The timeline counts them until the last stale read, so a count until the fault's end would differ from it.
    read && hasStaleStep && "; its stale reads are counted above",
    read &&
      !hasStaleStep &&
      `; ${staleText(read[phase], byCount(read[phase].stale!, " was stale", " were stale"))}${before(staleText(read.before))}`,
  ]
    .filter(Boolean)
    .join("");
}

/** Alone, "no outage" would read as "no effect". */
function noOutageText(group: FaultImpact, hasStaleStep: boolean): string {
  const { operations, staleClients = [], failoverWaitNs } = group;
  if (failoverWaitNs !== undefined) return `a request waited ${formatDuration(failoverWaitNs)} for a failover`;
  const readers = staleClients.length > 5 ? countOf(staleClients.length, "client") : staleClients.join(", ");
  const [slowest] = operations
    .filter((one) => tailOf(one, "during"))
    .sort((a, b) => b.during.latency!.maxNs - a.during.latency!.maxNs);
  const slower = operations
    .filter(({ during, before }) => hasSlowerMedian(during, before))
    .map(({ operation }) => operation);
  const harms = [
    operations.some(({ during }) => during.succeeded + during.blocked < during.operations) && "failures",
    operations.some(({ during, before }) => during.refused > before.refused) && "refusals",
    operations.some(({ during, before }) => isStaler(during, before) || (during.stale && before.stale === 0)) &&
      `stale reads${readers && ` (${readers})`}`,
    slowest && `${slowest.operation} latency of up to ${tailOf(slowest, "during")}`,
    !slowest && slower.length > 0 && `a higher ${listOf(slower)} latency`,
  ].flatMap((harm) => harm || []);
  return harms.length === 0 ? `no outage; ${figuresText(group, hasStaleStep)}` : `no outage, but ${listOf(harms)}`;
}

/** When an outage began. Outside the fault, it may have another cause. */
function onsetText(atNs: number, { fromNs, untilNs, outages }: FaultImpact): string {
  const from = `from ${formatInstant(atNs)}`;
  if (atNs < fromNs - MIN_OUTAGE_NS) return `${from} (before the fault began)`;
  if (untilNs === null || untilNs === fromNs || atNs <= untilNs) return from;
  const later = `${from} (${formatDuration(atNs - untilNs)} after the fault ended)`;
  return outages.every((one) => one.fromNs > untilNs) ? `no outage during the fault; ${later}` : later;
}

/** An outage's figures cover all of it, so they do not describe this fault if a later one began during the outage. */
function longestText(outage: Outage, group: FaultImpact, { impact, facts }: ImpactFacts): string {
  const onset = onsetText(outage.fromNs, group);
  const next = impact?.groups.find(({ fromNs }) => fromNs > group.fromNs && fromNs < outage.untilNs);
  const isShared = next?.outages.some(({ fromNs }) => fromNs === outage.fromNs);
  if (next === undefined || !isShared) return `${onset}, ${outageText(withStatedLength(outage, facts), "past")}`;
  return `${onset}, an outage that continued under the next fault, at ${formatInstant(next.fromNs)}`;
}

function clientsText(group: FaultImpact, faults: readonly Fault[], facts: ImpactFacts): string {
  const { utilization = [], disruptions = [], metrics } = facts;
  const lost = metrics["writes.lost"];
  const { effect, operations, outages } = group;
  const total = (count: (one: OperationImpact) => number): number => operations.reduce((n, one) => n + count(one), 0);
  const blocked = total(({ during }) => during.blocked);
  const isBlind =
    hasWrites(group) && operations.some(({ operation, during }) => operation === "read" && during.stale === null);
  const longest = longestOf(group);
  const overload = faults.length === 1 ? overloadText(faults[0]!, outages, utilization) : undefined;
  const among = outages.length > 1 ? ` (the longest of ${outages.length} outages)` : "";
  const hasStaleStep = disruptions.some(
    ({ type, fromNs }) => type === "stale" && fromNs >= group.fromNs && fromNs <= (group.untilNs ?? Infinity),
  );
  if (effect === "untested") return "no operation ran during the fault";
  return [
    effect === "none" && figuresText(group, hasStaleStep),
    effect === "some" && longest === undefined && noOutageText(group, hasStaleStep),
    longest && `${longestText(longest, group, facts)}${among}`,
    overload,
    blocked > 0 &&
      `${countOf(blocked, "operation")} succeeded only after the fault, which blocked each for over ${formatDuration(floorsFor(facts.fates?.rules?.timeoutNs).partialNs)}`,
    lost && `the run lost ${countOf(lost, "acknowledged write")}`,
    isBlind && "stale reads are not measured",
  ]
    .filter(Boolean)
    .join("; ");
}

/** When the last replica had caught up. Undefined if one never did, or if that is not known. */
export function caughtUpNs({ catchUp, untilNs }: FaultImpact): number | undefined {
  if (catchUp === undefined || catchUp.some(({ afterNs }) => afterNs === null)) return undefined;
  return untilNs! + Math.max(...catchUp.map(({ afterNs }) => afterNs!));
}

/** `n2 and n3 were up to 430 writes behind`. It leaves out those with less than a tenth of that, which is usual lag. */
function behindText(replicas: readonly Pick<ReplicaCatchUp, "replica" | "behind">[], unit: LagUnit): string {
  const most = Math.max(0, ...replicas.map(({ behind }) => behind));
  if (most === 0) return "none was behind";
  const far = replicas.filter(({ behind }) => 10 * behind >= most);
  const amount = `${far.some(({ behind }) => behind < most) ? "up to " : ""}${lagText(most, unit)}`;
  return `${namesText(far.map(({ replica }) => replica))} ${byCount(far.length, "was", "were")} ${amount} behind`;
}

export function replicasText(group: FaultImpact, facts: ImpactFacts): string {
  const down = group.downReplicas ?? [];
  const downReplicas = down.filter((node) => isReplica(node, facts.conditions));
  const formerReplicas = [...(group.formerReplicas ?? []), ...down.filter((node) => !downReplicas.includes(node))];
  const leftOut = [
    ...(downReplicas.length > 0 ? [`${namesText(downReplicas)} (down)`] : []),
    ...(formerReplicas.length > 0 ? [`${namesText(formerReplicas)} (no longer a replica)`] : []),
  ];
  const diverged = facts.fates?.copies?.diverged.filter(({ replica }) => !formerReplicas.includes(replica));
  const parts = [
    catchUpText(group, facts),
    group.lostWrites && divergedText(diverged),
    leftOut.length > 0 && `left out: ${listOf(leftOut)}`,
  ];
  return parts.filter(Boolean).join("; ");
}

/** A newer value counts as catching up, although the replica may never have had the write that it replaced. */
function exceptionText({ lostWrites }: FaultImpact, { metrics, impact }: ImpactFacts): string {
  if (lostWrites) return `, except for ${countOf(lostWrites, "lost write")}`;
  const isUnidentified = metrics["writes.lost"] && !impact?.groups.some((one) => one.lostWrites);
  return isUnidentified ? ", except for any lost writes" : "";
}

function catchUpText(group: FaultImpact, facts: ImpactFacts): string {
  const { impact, virtualTimeNs } = facts;
  const except = exceptionText(group, facts);
  const [{ catchUp, untilNs }, lag, atNs] = [group, impact?.lag, caughtUpNs(group)];
  if (lag === undefined && !hasWrites(group)) return "catch-up is not measured: no client wrote anything";
  if (lag === undefined) return "catch-up is not measured: no replica shows which writes it has";
  const atEnd = lag.replicas
    .filter(({ replica }) => isReplica(replica, facts.conditions))
    .map(({ replica, behind }) => ({ replica, behind: behind.at(-1) ?? 0 }));
  if (untilNs === null) return `the fault never ended; ${behindText(atEnd, lag.unit)} at the end of the run`;
  if (catchUp === undefined) return "no write was acknowledged before the fault ended";
  const behind = `${behindText(catchUp, lag.unit)} at ${formatInstant(untilNs)}`;
  // A paused replica handles all its queued messages in the instant in which it resumes.
  if (atNs === untilNs)
    return catchUp.some((one) => one.behind > 0)
      ? `caught up as soon as the fault ended${except}; ${behind}`
      : `all were up to date when the fault ended${except}`;
  if (atNs !== undefined) {
    const caughtUp = `caught up at ${formatInstant(atNs, [untilNs])}, ${formatDuration(atNs - untilNs)} after the fault${except}`;
    return catchUp.some((one) => one.behind > 0) ? `${caughtUp}; ${behind}` : caughtUp;
  }
  const waiting = catchUp.filter(({ afterNs }) => afterNs === null);
  const late = waiting.filter((one) => one.behind > 0 || facts.fates?.copies === undefined);
  if (late.length === 0)
    return `${namesText(waiting.map(({ replica }) => replica))} stored every write when the fault ended, but did not show them all at the end of the run`;
  const names = namesText(late.map(({ replica }) => replica));
  if (late.some(({ isCutOff }) => isCutOff)) return `${names} could not catch up while the earlier fault lasted`;
  const when = `when the run ended, ${formatDuration(virtualTimeNs - untilNs)} after the fault`;
  // Replicas that have all lost a write may agree, and have no replica to catch up with.
  if (lag.unit === "write" && late.length === catchUp.length) return `${names} lacked an acknowledged write ${when}`;
  return `${names} had not caught up ${when}`;
}

/** `isNarrow`: the slowest operations get a row of their own. */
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

/** By harmed operations, then by outage, then by catch-up time. */
export function worstFirst(groups: readonly FaultImpact[]): FaultImpact[] {
  const harmed = ({ operations, effect }: FaultImpact): number =>
    operations
      .flatMap(({ during, after }) => (effect === "some" ? [during, after] : []))
      .reduce((sum, one) => sum + harmedIn(one), Number(effect === "some"));
  // A fault that never ends shares in the harm of all later ones.
  const shared = (group: FaultImpact): number =>
    groups.reduce(
      (sum, one) =>
        one === group || one.background?.some((at) => group.faults.includes(at)) ? sum + harmed(one) : sum,
      0,
    );
  const outageNs = ({ outages }: FaultImpact): number => outages.reduce((sum, one) => sum + lengthOf(one), 0);
  const lagNs = ({ catchUp = [] }: FaultImpact): number =>
    Math.max(0, ...catchUp.map(({ afterNs }) => afterNs ?? Number.MAX_SAFE_INTEGER));
  return groups.toSorted((a, b) => shared(b) - shared(a) || outageNs(b) - outageNs(a) || lagNs(b) - lagNs(a));
}
