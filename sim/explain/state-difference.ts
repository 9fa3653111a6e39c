/** How two runs with the same events differ: in a node's state, or else in their verdicts. */
import { compareStates } from "../trace/compare-states.ts";
import type { Trace } from "../trace/decode.ts";
import { explainDifference, nothing, type ComparedRun, type Difference, type DifferenceOptions } from "./difference.ts";

type TracedRun = ComparedRun & { readonly trace: Trace };

interface ComparisonBeyondEvents {
  /** Undefined if the runs are identical. */
  readonly difference: Difference | undefined;
  readonly lacksStates?: boolean;
}

export function compareBeyondEvents(a: TracedRun, b: TracedRun, limits: DifferenceOptions): ComparisonBeyondEvents {
  const verdicts = differingVerdicts(a.trace, b.trace);
  const states = compareStates(a.trace, b.trace);

  if (states.type !== "state") {
    const lacksStates = states.type === "unrecorded";
    if (verdicts === undefined) return { difference: undefined, lacksStates };

    const ofStates = lacksStates ? "A trace has no states to compare." : "The nodes' states are the same.";
    const detail = `${verdicts} ${ofStates}`;
    const difference = { event: null, timeNs: null, kind: "verdict", what: "the verdict", detail } as const;
    return { difference: { ...difference, fields: [], a: nothing, b: nothing }, lacksStates };
  }

  // Both sides have this event, so it is explained only for its context and its causes.
  const { event, node, fields } = states;
  const atEvent = explainDifference(
    { type: "event", event, a: a.events.at(event), b: b.events.at(event) },
    a,
    b,
    limits,
  )!;
  const { nodes, clients } = a.trace.header;
  const name = [...nodes, ...clients][node];
  const detail = `${name} handles the same input in both runs, and ends in different states. ${verdicts ?? ""}`;
  return { difference: { ...atEvent, kind: "state", what: `the state of ${name}`, detail: detail.trim(), fields } };
}

/** A sentence. Undefined if the verdicts are the same, or a trace has none because it is truncated. */
function differingVerdicts(a: Trace, b: Trace): string | undefined {
  const verdictOf = ({ footer }: Trace): string | undefined => Object(footer.result).verdict;
  const ofA = verdictOf(a);
  const ofB = verdictOf(b);
  if (ofA === undefined || ofB === undefined || ofA === ofB) return undefined;
  return `The verdict is ${ofA} in a, and ${ofB} in b.`;
}
