/** A scenario's replay without a page: its run, and the worker's answers about it. */
import type { MechanismQuery } from "../../sim/explain/figure/mechanism/model.ts";
import { spreadMechanism } from "../../sim/explain/spread/mechanism.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { Run } from "../../viz/model/run.ts";
import { readableFigure } from "../../viz/worker/figure.ts";
import { outcomeOfTrace } from "../../viz/worker/outcome.ts";
import { TraceSteps } from "../../viz/worker/step.ts";
import { runSummary } from "../../viz/worker/summary.ts";
import { protocolOf } from "../../viz/workerRun.ts";
import { sharedTrace } from "../registry.ts";
import { openTrace } from "./open.ts";

export type Replay = Awaited<ReturnType<typeof replayOf>>;

/** Opens a run as the worker and the page do. */
export async function replayOf(source: string) {
  const trace = await sharedTrace(source);
  const result = trace.footer.result as RunResult;
  const { data, desk, events } = openTrace(trace);
  const rerun = new TraceSteps(trace.header, (id) => events[id]);
  const findCatchUps = () => rerun.catchUps(result, events.length);
  const summary = runSummary(trace, result, true, undefined, { findCatchUps });
  const figure = readableFigure(trace, result, summary, protocolOf(trace.header.protocol), undefined);
  const outcome = outcomeOfTrace(trace.header, result);
  const run = new Run({ ...data, story: { ...data.story, summary, figure, outcome } });

  async function findMechanism(query: MechanismQuery) {
    const spread = query.follows && rerun.spread(query.follows, events.length);
    if (spread !== undefined) return spreadMechanism(query, spread, events[query.example ?? query.event]!.time);
    return query.isOnlySpread ? undefined : desk.mechanism(query, (id) => rerun.grantAt(id));
  }
  return { trace, run, summary, result, desk, events, findMechanism };
}
