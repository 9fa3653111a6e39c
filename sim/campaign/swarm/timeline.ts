/**
 * The length of the last two phases of a generated run, which are its "tail":
 *
 *     warm-up │ faults │ recovery │ quiet period
 *
 * In the recovery, clients continue without faults, so that progress can be checked. The quiet period has no workload.
 * It is for convergence, final reads and end-of-run invariants.
 *
 * Many lengths are in timescales. A timescale is the time that the protocol takes to react to a fault.
 */
import { EVENTUAL_LEVELS } from "../../check/eventual.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { looksAtEnd, quietTimeOf } from "../../observe/checks/rules/calm.ts";
import { finalKindOf } from "../../runtime/program.ts";
import { CONVERGED_WITHIN, isLevel, PROGRESS_WITHIN } from "../../scenario/format/index.ts";
import { supportsFinalReads } from "../../scenario/workload/final.ts";
import type { RunContext } from "./context.ts";
import { isFields, millisecondsOf, time, type Fields, type SwarmData } from "./data.ts";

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
/** After a partition, an ordered connection may take this long to retransmit or to break. */
const RECONNECT_MS = 2_000;
const MIN_FINAL_READS_MS = 300;

/** `expect` has the run's checks, which decide how much time it needs. */
export function tailOf(context: RunContext, data: SwarmData, expect: Fields, ending: Ending): Tail {
  const { protocol, timescaleMs } = context;
  const { workload } = data;
  const hasClients = workload !== undefined && workload["clients"] !== 0;

  // The repair after a long fault may wait for the same long timer.
  const repairMs = Math.ceil(context.outageMs ?? USUAL_RECOVERY * (context.scaledToMs ?? 0));
  const extraMs = context.isQuick ? 0 : reconnectMs(data) + repairMs;
  const settleMs = extraMs + usualSettleMs(context, expect);

  const wantsFinalReads = needsFinalReads(expect) || (ending.readsAtEnd && checksHistory(expect));
  const hasFinalReads = hasClients && supportsFinalReads(protocol) && wantsFinalReads;
  const statedAfterMs = isFields(workload?.["final"]) ? millisecondsOf(workload["final"]["after"]) : undefined;
  const finalAfterMs = statedAfterMs ?? (hasFinalReads ? settleMs : undefined);

  // The quiet period is as long as its most demanding check needs.
  const needsMs = [Math.ceil(timescaleMs / 3), withinMs(expect, "converged")];
  if (finalAfterMs !== undefined) needsMs.push(finalAfterMs + finalReadsMs(context, expect));
  if (Object.keys(expect).some((name) => name.endsWith(".last"))) needsMs.push(settleMs);
  if (looksAtEnd(protocol)) needsMs.push(quietTimeOf(protocol, context.options) / NS_PER_MS + extraMs, settleMs);

  const recoveryMs = recoveryLengthMs(context, expect, hasClients && ending.recovers);
  return { recoveryMs, quietMs: Math.max(...needsMs), finalAfterMs };
}

function recoveryLengthMs(
  { timescaleMs, additional, liveness }: RunContext,
  expect: Fields,
  recovers: boolean,
): number {
  const usualMs = Math.ceil(USUAL_RECOVERY * timescaleMs);

  let lengthMs = 0;
  if (recovers) lengthMs += withinMs(expect, "progress") || usualMs;
  if (additional === "sustainedLoad") lengthMs += Math.ceil(SUSTAINED_LOAD * timescaleMs);
  // A stall can also begin after the first operations have completed.
  if (liveness !== undefined) lengthMs += usualMs;
  return lengthMs;
}

/** How long the replicas get to settle once the clients have stopped, unless the protocol's plan says. */
function usualSettleMs({ plan, timescaleMs }: RunContext, expect: Fields): number {
  const beforeReadsMs = needsFinalReads(expect) ? 1_000 + timescaleMs : 0;
  return Math.ceil(
    plan.settleMs ?? Math.max(withinMs(expect, "converged"), USUAL_RECOVERY * timescaleMs, beforeReadsMs),
  );
}

const needsFinalReads = (expect: Fields): boolean => NEED_FINAL_READS.some((level) => level in expect);

const checksHistory = (expect: Fields): boolean =>
  Object.keys(expect).some((name) => isLevel(name) || name === "writes.lost");

/** How long the final reads may take. For `delivered`, they must drain a queue. */
function finalReadsMs(context: RunContext, expect: Fields): number {
  const timescales = "delivered" in expect ? drainingTimescales(context) : 1;
  return Math.ceil(Math.max(MIN_FINAL_READS_MS, context.timescaleMs * timescales));
}

function drainingTimescales({ protocol, isQuick, stated, kind }: RunContext): number {
  if (finalKindOf(protocol) !== undefined) return DRAINING.inBatches;
  if (isQuick || "duration" in stated) return DRAINING.quick;
  return kind === "long" ? DRAINING.long : DRAINING.full;
}

export const reconnectMs = ({ network }: SwarmData): number => (network?.["fifo"] === true ? RECONNECT_MS : 0);

/** The deadline of a check, as in `progress: { within: "2s" }`, or its default. 0 if `expect` lacks the check. */
export function withinMs(expect: Fields, name: "progress" | "converged"): number {
  const check = expect[name];
  if (check === undefined || check === "off") return 0;

  const statedMs = isFields(check) ? millisecondsOf(check["within"]) : undefined;
  const defaultNs = name === "progress" ? PROGRESS_WITHIN : CONVERGED_WITHIN;
  return Math.ceil(statedMs ?? defaultNs / NS_PER_MS);
}

/** Changes the deadlines of progress and convergence, if those are expected to hold. */
export function withDeadlines(expect: Fields, change: (withinMs: number, name: string) => number): Fields {
  const changed = { ...expect };
  for (const name of ["progress", "converged"] as const) {
    if (expect[name] === undefined || expect[name] === false) continue;
    const deadlineMs = Math.ceil(change(withinMs(expect, name), name));
    changed[name] = { ...(isFields(expect[name]) && expect[name]), within: time(deadlineMs) };
  }
  return changed;
}
