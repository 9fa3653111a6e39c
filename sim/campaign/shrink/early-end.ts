/**
 * A violation of safety needs nothing that comes after it, so a long run is cut there before it is shrunk. A tail stays,
 * in which the fixed design can answer, and in which a "fix" that only postpones the violation by a timeout still fails.
 * The gate takes the cut scenario for the original, so every candidate keeps that tail.
 */
import { seconds } from "../../kernel/time.ts";
import { probe } from "../../run/probe.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Failure } from "../jobs/job.ts";
import { isSafetyCheck } from "../safety.ts";
import { spyOnContext, timerDelayNs } from "../swarm/spy-context.ts";
import { durationsOf } from "../swarm/timescale.ts";
import { truncated, withOnlyExpectation } from "./cut.ts";
import {
  faultsOf,
  readData,
  roundUp,
  sectionOf,
  timeOf,
  timeText,
  withFaults,
  writeData,
  type Fields,
} from "./data.ts";
import { OBSERVERS } from "../../observe/index.ts";

const SHORTEST_TAIL_NS = seconds(2);
/** A run is cut only if at most this share of it is left. */
const MOST_LEFT = 0.75;

/** The text of the cut scenario, or undefined if the run is needed whole. The caller must check that it still fails. */
export function cutAfterViolation(scenario: Scenario, failure: Failure): string | undefined {
  const { duration, workload } = scenario.world;
  const latestEndNs = MOST_LEFT * duration;
  if (failure.event < 0 || !isSafetyCheck(failure.name, scenario)) return undefined;
  if (tailNsOf(scenario, []) >= latestEndNs) return undefined;

  const { timeNs, timerDelaysNs } = runUntil(scenario, failure.event);
  const cutNs = roundUp(timeNs + 1);
  const endNs = cutNs + tailNsOf(scenario, timerDelaysNs);
  if (endNs > latestEndNs) return undefined;

  // The other checks may need the time that is cut. `held-checks.ts` restores those that still hold.
  const written = readData(scenario.source);
  const expectation = Object.hasOwn(sectionOf(written, "expect"), failure.name) ? failure.name : "invariants";
  const focused = withOnlyExpectation(written, expectation, scenario.protocol);

  const active = truncated(focused, cutNs);
  const faults = faultsOf(active).map((fault) => endingBy(fault, cutNs));
  const cut = { ...withFaults(active, faults), duration: timeText(endNs) };
  if (cut.workload === undefined || workload.until >= duration) return writeData(cut);

  // Clients that stopped before the end still do.
  return writeData({ ...cut, workload: { ...cut.workload, until: timeText(Math.min(workload.until, cutNs)) } });
}

/** Time for the clients to give up, and for each of the protocol's timeouts to expire twice. */
function tailNsOf({ protocol, world }: Scenario, timerDelaysNs: Iterable<number>): number {
  // An option may be a timeout that the protocol checks against its clock, and a timer's delay may be a constant.
  const optionsNs = durationsOf(protocol, world.options).map(({ delayNs }) => delayNs);

  let tailNs = Math.max(SHORTEST_TAIL_NS, world.workload.timeout);
  for (const delayNs of [...optionsNs, ...timerDelaysNs]) {
    const canExpire = delayNs < world.duration;
    if (canExpire) tailNs = Math.max(tailNs, 2 * delayNs);
  }
  return roundUp(tailNs);
}

/** One step makes several events, so a run advances by this fraction of the events that are left. */
const STEPS_PER_EVENT = 1 / 20;

/** The time of an event, and the delays of the timers that were set until then. */
function runUntil(scenario: Scenario, event: number): { timeNs: number; timerDelaysNs: Set<number> } {
  const timerDelaysNs = new Set<number>();
  const protocol = spyOnContext(scenario.protocol, (method, args) => {
    if (method === "setTimer") timerDelaysNs.add(timerDelayNs(args));
  });

  const unchecked = { ...scenario, protocol, expect: [], promised: undefined };
  return probe(unchecked, OBSERVERS, { purpose: "search" }, (run) => {
    let isRunning = true;
    while (isRunning && run.events <= event) {
      isRunning = run.advance(Math.ceil((event + 1 - run.events) * STEPS_PER_EVENT));
    }
    return { timeNs: run.virtualTimeNs, timerDelaysNs };
  });
}

/** A fault without `for` never ends, and stays so. */
function endingBy(fault: Fields, endNs: number): Fields {
  const startNs = timeOf(fault["at"]);
  const lengthNs = timeOf(fault["for"]);
  if (startNs === undefined || lengthNs === undefined || startNs + lengthNs <= endNs) return fault;
  return { ...fault, for: timeText(endNs - startNs) };
}
