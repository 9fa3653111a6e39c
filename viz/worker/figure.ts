/** The figure of a run, from its trace. The worker and `export --to svg` import this. */
import { recognise } from "../../sim/check/models/recognise.ts";
import { buildFigure } from "../../sim/explain/figure/build.ts";
import type { RunFigure } from "../../sim/explain/figure/model.ts";
import { readFacts } from "../../sim/explain/figure/read.ts";
import type { Summary } from "../../sim/explain/steps/index.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { TraceError, type Trace } from "../../sim/trace/decode.ts";
import { eventsOf, modelOfRun } from "../workerHistory.ts";
import { floorsFor } from "../../sim/metrics/outages/outage.ts";
import { WorkItems } from "../../sim/metrics/work/items.ts";
import { isOfWorkload } from "../model/indexing/clientLanes.ts";

/** Reads the trace, and builds the run's plot of operations, roles and faults. `options` are the protocol's options. */
export function figureOf(
  trace: Trace,
  result: RunResult | undefined,
  summary: Summary | undefined,
  protocol: AnyProtocol | undefined,
  options?: unknown,
): RunFigure {
  const hasStaleReads = Boolean(result?.metrics?.["staleness.share"]);
  // If the run states no data model but has stale reads, the model is inferred from its operations.
  const model = modelOfRun(trace, []).model ?? (hasStaleReads ? recognise(eventsOf(trace)) : undefined);
  const clients = trace.header.clients.filter(isOfWorkload);
  // The events of an old trace, whose result has no work, may have had other fields.
  const declared = Object.entries((result?.work && protocol?.work) ?? {});
  const lateNs = floorsFor(result?.fates?.rules?.timeoutNs).partialNs;
  const work = declared.map(([name, declaration]) => new WorkItems(name, declaration, options, clients, lateNs));
  for (const { watch } of work) watch.endpointNames = [...trace.header.nodes, ...trace.header.clients];
  const facts = readFacts(trace, { steps: summary?.steps ?? [], timeline: protocol?.timeline, model, work });
  return buildFigure(trace.header, { ...facts, refusals: protocol?.refusals }, result, summary);
}

/** Undefined if a block is damaged. Such a trace must still open, with the figure that its index gives. */
export function readableFigure(...parameters: Parameters<typeof figureOf>): RunFigure | undefined {
  try {
    return figureOf(...parameters);
  } catch (error) {
    if (error instanceof TraceError) return undefined;
    throw error;
  }
}
