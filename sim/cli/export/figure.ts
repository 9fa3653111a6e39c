/**
 * `export --to svg`: renders the figure that the replay shows, without a browser. It is either the figure of the run,
 * or with `--sequence`, the sequence diagram of its failure.
 */
import { counterexampleIn } from "../../../viz/workerHistory.ts";
import { figureOf } from "../../../viz/worker/figure.ts";
import { summaryOf } from "../../diagnose/failure/summary.ts";
import { figureSvg } from "../../explain/figure/svg.ts";
import { appendSpread } from "../../explain/spread/draw.ts";
import { spreadMechanism } from "../../explain/spread/mechanism.ts";
import { divergenceQuery } from "../../explain/spread/model.ts";
import type { Mechanism } from "../../explain/figure/mechanism/model.ts";
import type { RunFigure } from "../../explain/figure/model.ts";
import { findersFor, historyOfTrace, spreadOf } from "../../diagnose/spread/index.ts";
import { EventLookup } from "../../trace/lookup.ts";
import type { Chunks } from "../../export/stream.ts";
import { upgradedResult } from "../../scenario/outcome/stored-result.ts";
import type { RunResult } from "../../result/result.ts";
import type { Trace } from "../../trace/decode.ts";
import { diagramOf } from "../../../viz/worker/sequence/index.ts";
import { sequenceSvg } from "../../../viz/worker/sequence/svg.ts";
import { deferredStory } from "../../../viz/workerRun.ts";
import type { FailureStory } from "../../explain/steps/index.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatInstant } from "../../text/times.ts";
import { UsageError } from "../exit.ts";
import type { FigureOptions } from "./figure-options.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";

/**
 * A diagram of how one write propagated among the replicas, to go below the figure. It shows the write that
 * explains a failed `converged` check, or else the run's only write. Undefined if there is neither, or the run was
 * on real hosts.
 */
function mainSpread(trace: Trace, scenario: Scenario, result: RunResult, figure: RunFigure): Mechanism | undefined {
  const writes = figure.unsampled.filter(({ name }) => name !== "read");
  const onlyWrite = writes.length === 1 ? ({ type: "write", event: writes[0]!.endEvent } as const) : undefined;
  const query = divergenceQuery(result.expectations) ?? onlyWrite;
  if (!query || trace.header.host === "real") return undefined;

  const events = new EventLookup(trace);
  const history = historyOfTrace(scenario, trace.footer.events, (id) => events.at(id));
  const spread = history && spreadOf(history, query);
  return spread && spreadMechanism({ event: spread.write.id, operations: [] }, spread, spread.fromNs);
}

/** Yields the SVG, and returns the counts of what it shows. */
export function* figureChunks(trace: Trace, scenario: Scenario | undefined, options: FigureOptions): Chunks {
  const protocol = scenario?.protocol;
  const protocolOptions = scenario?.world.options;
  const result = (upgradedResult(trace.footer.result) ?? undefined) as RunResult | undefined;
  const counterexample = (level: string): number[] => counterexampleIn(trace, level);

  // A sequence diagram needs the failure's story, which is the list of steps that explain it. If the trace has
  // none, or the run postponed that analysis (`isDeferred`), the scenario is rerun.
  const storedStory = trace.footer.story as FailureStory | undefined;
  const showsFailureStory = options.isSequence && result?.services === undefined;
  const needsRerun = showsFailureStory && (storedStory === undefined || storedStory.isDeferred);
  const canRerun = scenario !== undefined && result !== undefined && !isAsyncNode(scenario.protocol);
  const explanation = needsRerun && canRerun ? deferredStory(scenario, result) : undefined;

  // Functions that look up facts in the history of writes. They repeat the run if that is needed.
  const finders = scenario && result && findersFor(scenario, trace, result);
  const summary =
    result && trace.footer.complete
      ? summaryOf(trace, result, { protocol, protocolOptions, counterexample, explanation, ...finders })
      : undefined;
  const figure = figureOf(trace, result, summary, protocol, protocolOptions);

  if (options.isSequence) {
    const diagram = summary && diagramOf(trace, summary, protocol?.words ?? {});
    if (diagram === undefined) {
      throw new UsageError(
        "this run has no sequence diagram",
        "Only a violation or a failed test has one. Omit --sequence.",
      );
    }
    yield sequenceSvg(figure, diagram, options);
    return { step: figure.steps.length };
  }

  const range = options.range && { ...options.range, untilNs: Math.min(options.range.untilNs, figure.endNs) };
  if (range !== undefined && range.fromNs >= range.untilNs) {
    throw new UsageError(`--range must start before the run ends, at ${formatInstant(figure.endNs)}`);
  }

  const spread = scenario && result && range === undefined ? mainSpread(trace, scenario, result, figure) : undefined;
  yield figureSvg(figure, { ...options, range }, spread && ((canvas) => appendSpread(canvas, figure, spread, options)));
  return { operation: Object.values(figure.counts).reduce((sum, count) => sum + count), step: figure.steps.length };
}
