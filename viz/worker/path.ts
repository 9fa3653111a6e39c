/**
 * The causal path that leads to a failure (`broken`), as a list of described events. `explainedPath` takes it from
 * the failure's explanation, if that fits, and `pathTo` derives it from the trace. Only the worker imports this.
 */
import { describePath } from "../../sim/explain/causal-path.ts";
import type { Reading } from "../../sim/explain/reading.ts";
import { wayTo, type Broken, type Told } from "../../sim/explain/way.ts";
import { isLevel } from "../../sim/scenario/format/index.ts";
import type { RunResult } from "../../sim/result/result.ts";
import type { Trace } from "../../sim/trace/decode.ts";
import { counterexampleIn } from "../workerHistory.ts";
import type { FailureStory } from "../../sim/explain/steps/index.ts";

/** The full path takes several passes over the trace, during which the worker answers nothing else. */
const MAX_EVENTS = 1_000_000;

/** The explanation's steps, one for each event. Undefined unless they are handler calls that include this failure. */
export function explainedPath({ event }: Broken, explanation: FailureStory | undefined): Told[] | undefined {
  if (explanation?.finder !== "handlers") return undefined;
  if (!explanation.steps.some((step) => step.event === event)) return undefined;

  const stepByEvent = new Map(explanation.steps.map((step) => [step.event, step]));
  return [...stepByEvent.values()];
}

/**
 * A violated invariant or consistency level gets the full path (`describePath`), to the violation's nodes or to the
 * counterexample's operations. Any other failure, and any in a long run, falls back to `wayTo`.
 */
export function pathTo(broken: Broken, run: Omit<Reading, "moments">, trace: Trace): Told[] {
  const { kind, name, event, atNs } = broken;
  const { events, header } = run;
  if (event === undefined || event > MAX_EVENTS) return wayTo(broken, run);

  const result = trace.footer.result as RunResult | null;
  const isAtEndOfRun = atNs === header.durationNs;
  if (kind === "violation" && !isAtEndOfRun) {
    const violation = result?.violations.find((candidate) => candidate.event === event);
    const nodes = (violation?.nodes ?? []).map((node) => header.nodes.indexOf(node));
    return describePath(broken, { end: event, operations: [], nodes }, run);
  }
  if (kind !== "level" || events.count > MAX_EVENTS) return wayTo(broken, run);

  // The page leaves out the name if the user has selected an operation of the counterexample.
  const isAnyLevel = name === "";
  const level = result?.expectations.find((expectation) => {
    if (!isLevel(expectation.name) || expectation.event === undefined) return false;
    return isAnyLevel || expectation.name === name;
  });
  if (level === undefined) return wayTo(broken, run);

  const operations = counterexampleIn(trace, level.name).flatMap((id) => events.at(id)?.operation ?? []);
  const end = isAnyLevel ? level.event : event;
  return describePath(broken, { end, operations, nodes: [] }, run);
}
