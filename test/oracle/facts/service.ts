/** Recounts of the facts about operations and work that were not served, or served late. */
import { expect } from "vitest";
import type { ClusterState, Condition, Qualifier } from "../../../sim/explain/facts/state.ts";
import { emitted, ofKind, statistic, type Operation } from "../../metrics/recount/recording.ts";
import { absencesOf, type Recorded } from "./recorded.ts";
import { between, bounded, counted, SECOND, unique, type Recount } from "./recount.ts";

const READS = ["read", "get", "length", "peek", "poll"];
const NOTICEABLE_NS = SECOND / 10;

const completedIn = ({ operations }: Recorded): Operation[] => operations.filter(({ isCompleted }) => isCompleted);
const medianOf = (some: readonly Operation[]): number =>
  statistic(
    "p50",
    some.map(({ took }) => took),
  ) ?? 0;
const longestOf = (some: readonly Operation[]): number => Math.max(0, ...some.map(({ took }) => took));

/** A long poll waits on purpose, and its latency says nothing. */
const hasLongPolls = ({ operations }: Recorded): boolean => operations.some(({ f }) => f === "dequeue");

/** Beyond this, an operation is late by any measure. */
const deadlineOf = (run: Recorded, { f }: Operation): number =>
  Math.max(SECOND, 4 * medianOf(completedIn(run).filter((one) => one.f === f)));

function periodsOf(run: Recorded, { type, nodes }: Condition): [number, number][] {
  if (type === "down" || type === "paused") return absencesOf(run, nodes[0]!, type);
  const kinds = type === "partitioned" ? ["partition", "isolate"] : [type];
  return run.faults
    .filter(({ start }) => kinds.includes(start.name) && nodes.every((node) => start.data.nodes.includes(node)))
    .map(({ start, untilNs }) => [start.time, untilNs]);
}

function isQualified(run: Recorded, qualifier: Qualifier, { start, end, client }: Operation): boolean {
  if (qualifier.type === "missedLostWrite") return true;
  const first = () =>
    run.events.find(
      ({ kind, operation, node }) => kind === "send" && operation === start.operation && node === start.node,
    );
  if (qualifier.type === "clients") return qualifier.names.includes(client);
  return qualifier.names.includes(run.names[(qualifier.type === "servedBy" ? run.events[end.cause] : first())!.peer]!);
}

/** What a fact may say of these operations: so many met its state at once, and all have its qualifier. */
export function contextOf(
  run: Recorded,
  some: readonly Operation[],
  stated: { state?: ClusterState; qualifier?: Qualifier } = {},
) {
  const { state, qualifier } = stated;
  const periods = state?.conditions.map((condition) => periodsOf(run, condition)) ?? [];
  const allHoldAt = (ns: number): boolean =>
    periods.every((own) => own.some(([fromNs, untilNs]) => fromNs <= ns && ns < untilNs));
  const onsetsNs = periods.flatMap((own) => own.map(([fromNs]) => fromNs)).filter(allHoldAt);
  const { length: met } = some.filter(
    ({ start, end }) => allHoldAt(start.time) || onsetsNs.some((ns) => start.time <= ns && ns <= end.time),
  );
  return {
    ...(state && { state: { conditions: state.conditions, ...(met < some.length && { count: met }) } }),
    ...(qualifier && { qualifier: some.every((one) => isQualified(run, qualifier, one)) ? qualifier : "false of one" }),
  };
}

const sentAs = ({ operations }: Recorded, name: string | undefined): number =>
  operations.filter(({ f }) => name === undefined || f === name).length;

export const failed: Recount<"failed"> = (run, [stated]) => {
  const all = run.operations.filter(({ outcome }) => outcome === "fail" || outcome === "timeout");
  const [operation, other] = unique(all.map(({ f }) => f));
  const outcomes = unique(
    all.map(({ end }) => (end.kind === "fail" ? "failed" : end.reason === "timeout" && "timedOut")),
  );
  return counted(all.length, {
    of: sentAs(run, other === undefined ? operation : undefined),
    ...(outcomes.length === 1 && outcomes[0] && { outcome: outcomes[0] }),
    ...contextOf(run, all, stated),
  });
};

/** If one is late, all that are pending count. */
export const unfinished: Recount<"unfinished"> = (run, stated) => {
  const pending = run.operations.filter(({ outcome }) => outcome === "pending");
  if (hasLongPolls(run)) return bounded(0, pending.length, stated);
  if (stated.length === 0 && !pending.some((one) => one.took > deadlineOf(run, one))) return [];
  return counted(pending.length, { of: sentAs(run, stated[0]?.operation), ...contextOf(run, pending, stated[0]) });
};

/** A consumer that declines to dequeue is only busy. */
export const refused: Recount<"refused"> = (run, [stated]) => {
  const all = run.operations.filter(({ outcome, f }) => outcome === "refused" && f !== "dequeue");
  const countOf = (f?: string, error?: string): number =>
    all.filter((one) => one.f === f && one.end.reason === error).length;
  const most = Math.max(0, ...all.map(({ f, end }) => countOf(f, end.reason)));
  const isMost = countOf(stated?.operation, stated?.error) === most;
  return counted(most, { of: sentAs(run, stated?.operation), ...(!isMost && { error: "another" }) });
};

/** From each success, or from the first operation after it, to the next success or the last failure. */
function silencesOf(run: Recorded, scope: string): { lengthNs: number; sent: number; isOpen: boolean }[] {
  const own = run.operations.filter(({ f }) => scope === "all" || READS.includes(f) === (scope === "reads"));
  const successesNs = own.flatMap(({ isCompleted, end }) => (isCompleted ? end.time : [])).sort((a, b) => a - b);
  return [...successesNs, Infinity].map((untilNs, at) => {
    const afterNs = successesNs[at - 1] ?? 0;
    const waiting = own.filter(({ start, end }) => start.time < untilNs && end.time > afterNs);
    const fromNs = Math.max(afterNs, waiting[0]?.start.time ?? Infinity);
    const lastNs = Math.min(untilNs, Math.max(...waiting.map(({ end }) => end.time)));
    return { lengthNs: lastNs - fromNs, sent: waiting.length, isOpen: untilNs === Infinity };
  });
}

/** The metric leaves out a warm-up and the wait of a long poll, so it may be shorter than the silence. */
export const outage: Recount<"outage"> = (run, stated) => {
  const isClear = ({ lengthNs, sent }: { lengthNs: number; sent: number }): boolean =>
    lengthNs > 2 * SECOND && sent >= 15;
  if (stated.length === 0) return silencesOf(run, "all").some(isClear) && !hasLongPolls(run) ? [{ scope: "any" }] : [];
  return stated.map(({ scope, isOpen = false }) => {
    const all = silencesOf(run, scope);
    const longest = (some: typeof all): number => Math.max(0, ...some.map(({ lengthNs }) => lengthNs));
    const leastNs = scope === "all" && !hasLongPolls(run) ? longest(all.filter(isClear)) / 2 : 0;
    const lengthNs = between(leastNs, longest(all.filter((one) => one.isOpen === isOpen)));
    return { scope, lengthNs, count: between(1, all.filter((one) => one.lengthNs >= NOTICEABLE_NS).length) };
  });
};

/** A run with an outage may leave its slow operations to that. */
export const slow: Recount<"slow"> = (run, stated) => {
  if (hasLongPolls(run)) return undefined;
  const all = completedIn(run);
  const late = all.filter((one) => one.took > deadlineOf(run, one));
  if (stated.length === 0 && silencesOf(run, "all").some(({ lengthNs }) => lengthNs >= SECOND / 2)) return [];
  const noticeable = all.filter(({ took }) => took > NOTICEABLE_NS);
  const slowestNs =
    late.length > 0 ? between(longestOf(late), longestOf(all)) : expect.toBeOneOf(noticeable.map(({ took }) => took));
  return bounded(late.length, noticeable.length, stated, { slowestNs, of: sentAs(run, stated[0]?.operation) });
};

/** Operations in flight may count for either side of a change, so the medians are bounded by their neighbours. */
export const slower: Recount<"slower"> = (run, stated) =>
  stated.map(({ operation, ns, count }) => {
    const own = completedIn(run).filter(({ f }) => f === operation);
    const changesNs = unique([0, ...run.faults.flatMap(({ start, untilNs }) => [start.time, untilNs]), Infinity]).sort(
      (a, b) => a - b,
    );
    const [before, ...later] = changesNs
      .slice(1)
      .map((untilNs, at) => own.filter(({ start }) => start.time >= changesNs[at]! && start.time < untilNs));
    const rangeOf = (some: readonly Operation[]) =>
      ["p25", "p75"].map(
        (at) =>
          statistic(
            at,
            some.map(({ took }) => took),
          ) ?? 0,
      ) as [number, number];
    const distance = (some: Operation[]): number =>
      Math.abs(medianOf(some) - ns) / ns + Math.abs(some.length - count) / count;
    const during = later.sort((a, b) => distance(a) - distance(b))[0]!;
    const { length: inFlight } = run.operations.filter(
      ({ start, end, outcome }) =>
        outcome === "pending" || changesNs.some((atNs) => start.time < atNs && atNs < end.time),
    );
    return {
      count: between(during.length - inFlight, during.length + inFlight),
      ns: between(...rangeOf(during)),
      beforeNs: between(...rangeOf(before!)),
    };
  });

/** For work whose own events are in the trace. */
export const late: Recount<"late"> = ({ protocol, events }, stated) => {
  const kinds = Object.values(protocol.work ?? {});
  if (kinds.some(({ derivedBy }) => derivedBy !== undefined)) return undefined;
  return stated.map(({ noun }) => {
    const { accepted, completed, key } = kinds.find((one) => one.noun === noun)!;
    const ends = emitted(events, completed);
    const timesNs = emitted(events, accepted)
      .map(({ data, time, id }) => (ends.find((end) => end.id > id && end.data[key] === data[key])?.time ?? 0) - time)
      .filter((ns) => ns > SECOND);
    return { count: between(1, timesNs.length), slowestNs: expect.toBeOneOf(timesNs) };
  });
};

/** For one core with a fixed cost for each message, whose handler runs when that time is over. */
export const saturated: Recount<"saturated"> = ({ given, events, nodes, operations }) => {
  const { perMessage } = Object(given["cpu"]);
  if (perMessage === undefined) return [];
  const costNs = Number.parseInt(perMessage) * 1e6;
  const endsNs = ofKind(events, "deliver").flatMap(({ node, time }) => (node === 0 ? time : []));
  const busyNs = (fromNs: number): number =>
    endsNs.reduce((sum, ns) => sum + Math.max(0, Math.min(ns, fromNs + SECOND) - Math.max(ns - costNs, fromNs)), 0);
  const seconds = Array.from({ length: Math.ceil(operations.at(-1)!.start.time / SECOND) }, (_, at) => at);
  const periods = [
    ...seconds
      .map((at) => (busyNs(at * SECOND) >= 0.95 * SECOND ? "x" : " "))
      .join("")
      .matchAll(/x+/g),
  ];
  const [longest] = periods.toSorted((a, b) => b[0].length - a[0].length);
  const times = longest && { fromNs: longest.index * SECOND, untilNs: (longest.index + longest[0].length) * SECOND };
  return counted(periods.length, { resource: "cpu", of: nodes[0], ...times });
};

/** A partition is idle only if no message was lost to one while it lasted, and a fault of links if none used them. */
export const idleFault: Recount<"idleFault"> = ({ events, faults, names }, stated) => {
  const idle = faults.filter(({ start, untilNs }) => {
    const during = events.filter(({ id, time }) => id > start.id && time < untilNs);
    if (start.name === "isolate") return !ofKind(during, "drop", "packetLoss").some(({ reason }) => reason === "cut");
    const [near = [], far = []]: string[][] = start.data.groups ?? [];
    const crosses = (a: number, b: number): boolean => near.includes(names[a]!) && far.includes(names[b]!);
    const isUsed = ofKind(during, "send").some(({ node, peer }) => crosses(node, peer) || crosses(peer, node));
    return near.length > 0 && !isUsed;
  });
  return bounded(0, idle.length, stated);
};

/** It is stated only in a run without harm. */
export const completed: Recount<"completed"> = (run, stated) => {
  const all = completedIn(run);
  if (stated.length === 0) return [];
  if (
    run.operations.some(
      ({ outcome, f }) =>
        !["ok", "mismatch", "pending"].includes(outcome) && !(f === "dequeue" && outcome === "refused"),
    )
  )
    return [];
  return counted(all.length, { slowestNs: hasLongPolls(run) ? between(0, longestOf(all)) : longestOf(all) });
};
