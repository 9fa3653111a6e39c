/** An explanation as a sequence diagram. Only the worker imports this. */
import type { Words } from "../../../sim/explain/event.ts";
import type { Summary } from "../../../sim/explain/steps/index.ts";
import type { Trace } from "../../../sim/trace/decode.ts";
import type { Diagram } from "./lifelines.ts";
import { lockWaitsIn } from "./lock-waits.ts";
import { changeSequenceOf } from "./of-change.ts";
import { clusterSequenceOf } from "./of-cluster.ts";
import { dataSequenceOf } from "./of-data.ts";
import { sequenceOf } from "./of-trace.ts";

/**
 * Picks the diagram for the kind of failure. `story` is set for a failed test of services, `account` for a real
 * cluster, and the summary's `change` for an architecture. Any other failure is drawn from the trace's messages.
 */
export function diagramOf(trace: Trace, summary: Summary, words: Words): Diagram | undefined {
  const { story, account, steps } = summary;
  if (story !== undefined) {
    return dataSequenceOf(story, steps.at(-1), lockWaitsIn(trace, story, steps.at(-1)?.event ?? 0));
  }
  if (account !== undefined) return clusterSequenceOf(account, steps);
  return changeSequenceOf(summary, trace.header) ?? sequenceOf(trace, summary, words);
}
