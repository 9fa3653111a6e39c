/** The `path` of a post-mortem: the explanation's own steps, or else the chain of events that the trace shows. */
import type { Trouble } from "../../campaign/hunt/trouble.ts";
import { describePath } from "../../explain/causal-path.ts";
import type { SourceLine, Step } from "../../explain/steps/index.ts";
import { wayTo, type Told } from "../../explain/way.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import { counterexampleOf } from "./counterexample.ts";
import type { Evidence } from "./evidence.node.ts";
import { guestPath } from "./guest-path.node.ts";
import type { Rerun } from "../../diagnose/rerun.ts";

export interface PathStep extends Told {
  /** Absent for what no handler did, such as a fault or a plain client's invocation. */
  readonly handler?: string;
  /** The innermost line of `stack`. */
  readonly file?: string;
  readonly line?: number;
  /** From the handler to the line that caused the step. */
  readonly stack?: readonly SourceLine[];
  /** On the step that violates an invariant: the end of its text, which names the invariant. */
  readonly consequence?: string;
}

export const pathOfSteps = (steps: readonly Step[], consequence = ""): PathStep[] =>
  steps.map(({ event, timeNs, text: input, details = [], handler, stack }, at) => {
    const text = [input, ...details].join("; ");
    return {
      event,
      timeNs,
      ...(consequence !== "" && at === steps.length - 1 ? { text: text + consequence, consequence } : { text }),
      ...(handler !== undefined && { handler }),
      ...(stack && { ...stack.at(-1), stack }),
    };
  });

/** With `rerun`, the events of async nodes and services get their lines. */
export async function pathTo(trouble: Trouble, evidence: Evidence, rerun: Rerun | undefined): Promise<PathStep[]> {
  const steps = eventsBehind(trouble, evidence);
  const { scenario: loaded } = evidence;
  if (rerun === undefined || typeof loaded === "string" || !isAsyncNode(loaded.scenario.protocol)) return steps;
  return guestPath(steps, trouble, { ...evidence, scenario: loaded }, rerun);
}

function eventsBehind(trouble: Trouble, evidence: Evidence): Told[] {
  const { header, result } = evidence;
  if (trouble.kind !== "violation" && trouble.kind !== "level") return wayTo(trouble, evidence);
  // What an invariant finds at the end is reported at the run's last event, which has nothing to do with it.
  const end = trouble.kind === "violation" && trouble.atNs === header.durationNs ? undefined : trouble.event;
  const operations = counterexampleOf(trouble, evidence).map(({ operation }) => operation);
  const named = trouble.kind === "violation" && end !== undefined ? (result.violations[0]?.nodes ?? []) : [];
  return describePath(trouble, { end, operations, nodes: named.map((name) => header.nodes.indexOf(name)) }, evidence);
}
