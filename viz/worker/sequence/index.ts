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

export function diagramOf(trace: Trace, summary: Summary, words: Words): Diagram | undefined {
  const { story, account, steps } = summary;
  if (story !== undefined) {
    return dataSequenceOf(story, steps.at(-1), lockWaitsIn(trace, story, steps.at(-1)?.event ?? 0));
  }
  if (account !== undefined) return clusterSequenceOf(account, steps);
  return changeSequenceOf(summary, trace.header) ?? sequenceOf(trace, summary, words);
}
