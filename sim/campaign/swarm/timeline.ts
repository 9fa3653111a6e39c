/**
 * The phases of a generated run: a warm-up, the faults, a recovery in which clients continue, and a quiet period for
 * convergence, final reads and end-of-run invariants.
 */
import { EVENTUAL_LEVELS } from "../../check/eventual.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { looksAtEnd, quietTimeOf } from "../../run/checks/calm.ts";
import { finalKindOf } from "../../runtime/program.ts";
import { CONVERGED_WITHIN, isLevel, PROGRESS_WITHIN } from "../../scenario/format/index.ts";
import { supportsFinalReads } from "../../scenario/workload/final.ts";
import type { RunContext } from "./context.ts";
import { isFields, millisecondsOf, time, type Fields, type SwarmData } from "./data.ts";

/** What follows the faults. */
export interface Tail {
  /** How long clients continue after the last fault. */
  readonly recoveryMs: number;
  /** How long the run continues after the clients and the faults. */
  readonly quietMs: number;
  /** The delay before the final reads, if there are any. */
  readonly finalAfterMs: number | undefined;
}

export interface Ending {
  /** Whether clients continue after the faults. If they do not, no later write repairs or hides the damage. */
  readonly recovers: boolean;
  readonly readsAtEnd: boolean;
}

/** Levels that have no verdict without final reads. */
const NEED_FINAL_READS = ["delivered", ...EVENTUAL_LEVELS];
/** In timescales: long enough for a client to drain a backlog of some hundred messages, one at a time. */
const DRAINING = { quick: 8, full: 100, long: 400, inBatches: 2 };
/** In timescales: how soon most runs make progress and converge. */
export const USUAL_RECOVERY = 4;

/** In timescales. Long enough for about 500 operations. */
const SUSTAINED_LOAD = 100;

export function withinMs(expect: Fields, name: "progress" | "converged"): number {
  const value = expect[name];
  if (value === undefined) return 0;
  const usual = (name === "progress" ? PROGRESS_WITHIN : CONVERGED_WITHIN) / NS_PER_MS;
  return Math.ceil((isFields(value) ? millisecondsOf(value["within"]) : undefined) ?? usual);
}

/** After a partition, an ordered connection may take this long to retransmit or to break. */
const RECONNECT_MS = 2_000;

export const reconnectMs = ({ network }: SwarmData): number => (network?.["fifo"] === true ? RECONNECT_MS : 0);

/** Changes the deadlines of progress and convergence. */
export function withDeadlines(expect: Fields, change: (withinMs: number, name: string) => number): Fields {
  const deadlines = (["progress", "converged"] as const)
    .filter((name) => expect[name] !== undefined && expect[name] !== false)
    .map((name) => [name, { within: time(Math.ceil(change(withinMs(expect, name), name))) }]);
  return { ...expect, ...Object.fromEntries(deadlines) };
}

export function tailOf(context: RunContext, data: SwarmData, expect: Fields, ending: Ending): Tail {
  const { protocol, plan, timescaleMs } = context;
  const { workload } = data;
  // The repair after a long fault may wait for the same long timer.
  const repairMs = Math.ceil(context.outageMs ?? USUAL_RECOVERY * (context.scaledToMs ?? 0));
  const extraMs = context.isQuick ? 0 : reconnectMs(data) + repairMs;
  const hasClients = workload !== undefined && workload["clients"] !== 0;
  const convergedMs = withinMs(expect, "converged");
  const recoveryMs =
    hasClients && ending.recovers ? withinMs(expect, "progress") || Math.ceil(USUAL_RECOVERY * timescaleMs) : 0;
  // A stall can also begin after the first operations have completed.
  const relapseMs = context.liveness === undefined ? 0 : Math.ceil(USUAL_RECOVERY * timescaleMs);
  const sustainedMs = context.additional === "sustainedLoad" ? Math.ceil(SUSTAINED_LOAD * timescaleMs) : 0;
  const needsReads = NEED_FINAL_READS.some((level) => level in expect);
  const checksHistory = Object.keys(expect).some((name) => isLevel(name) || name === "writes.lost");
  const hasReads = hasClients && supportsFinalReads(protocol) && (needsReads || (ending.readsAtEnd && checksHistory));
  const settleMs =
    extraMs +
    Math.ceil(
      plan.settleMs ?? Math.max(convergedMs, USUAL_RECOVERY * timescaleMs, needsReads ? 1_000 + timescaleMs : 0),
    );
  const stated = isFields(workload?.["final"]) ? millisecondsOf(workload["final"]["after"]) : undefined;
  const finalAfterMs = stated ?? (hasReads ? settleMs : undefined);
  const inFull = context.kind === "long" ? DRAINING.long : DRAINING.full;
  const oneByOne = context.isQuick || "duration" in context.stated ? DRAINING.quick : inFull;
  const draining = finalKindOf(protocol) === undefined ? oneByOne : DRAINING.inBatches;
  const readingMs = Math.ceil(Math.max(300, timescaleMs * ("delivered" in expect ? draining : 1)));
  const quietMs = Math.max(
    Math.ceil(timescaleMs / 3),
    convergedMs,
    finalAfterMs === undefined ? 0 : finalAfterMs + readingMs,
    Object.keys(expect).some((name) => name.endsWith(".last")) ? settleMs : 0,
    looksAtEnd(protocol) ? Math.max(quietTimeOf(protocol, context.options) / NS_PER_MS + extraMs, settleMs) : 0,
  );
  return { recoveryMs: recoveryMs + sustainedMs + relapseMs, quietMs, finalAfterMs };
}
