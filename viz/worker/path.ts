/** The causal path: the explanation's steps, or else what the trace shows. Only the worker imports this. */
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

/** Undefined if the explanation has no calls, or is about another failure. A path has each event once. */
export function explainedPath({ event }: Broken, explanation: FailureStory | undefined): Told[] | undefined {
  if (explanation?.finder !== "handlers" || !explanation.steps.some((step) => step.event === event)) return undefined;
  return [...new Map(explanation.steps.map((step) => [step.event, step])).values()];
}

export function pathTo(broken: Broken, run: Omit<Reading, "moments">, trace: Trace): Told[] {
  const { kind, name, event, atNs } = broken;
  const { events, header } = run;
  if (event === undefined || event > MAX_EVENTS) return wayTo(broken, run);
  const result = trace.footer.result as RunResult | null;
  if (kind === "violation" && atNs !== header.durationNs) {
    const named = result?.violations.find((violation) => violation.event === event)?.nodes ?? [];
    const nodes = named.map((node) => header.nodes.indexOf(node));
    return describePath(broken, { end: event, operations: [], nodes }, run);
  }
  // The page leaves out the name if the user has selected an operation of the counterexample.
  const level = result?.expectations.find(
    (expectation) =>
      isLevel(expectation.name) && expectation.event !== undefined && (name === "" || expectation.name === name),
  );
  if (kind !== "level" || level === undefined || events.count > MAX_EVENTS) return wayTo(broken, run);
  const operations = counterexampleIn(trace, level.name).flatMap((id) => events.at(id)?.operation ?? []);
  const end = name === "" ? level.event : event;
  return describePath(broken, { end, operations, nodes: [] }, run);
}
