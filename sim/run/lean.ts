/** A lean run computes its verdict and little else. A hunt searches with lean runs, and repeats a failing one in full. */
import type { Expectation, Scenario } from "../scenario/scenario.ts";
import type { TraceEvent, TraceSink } from "../trace/event.ts";

const PREFIX = "lean-";

/** Whether a result's `digest` is the checksum of a lean run, which cannot be compared with a digest. */
export const isChecksum = (digest: string): boolean => digest.startsWith(PREFIX);

/** Replaces the trace encoder. It covers each event's time, node and cause, but no message contents. */
export class Checksum implements TraceSink {
  readonly omitsSizes = true;
  #hash = 0;

  event({ time, node, cause }: TraceEvent): void {
    const mixed = Math.imul(this.#hash ^ time, 0x9e3779b1) + Math.imul(cause, 31) + node;
    this.#hash = (mixed ^ (mixed >>> 15)) | 0;
  }

  digest(): string {
    return `${PREFIX}${(this.#hash >>> 0).toString(16).padStart(8, "0")}`;
  }

  finish(): void {}
}

/** What a scenario expects, or its protocol guarantees. */
export const expectationsOf = ({ expect, promised = [] }: Scenario): Expectation[] => [
  ...expect,
  ...promised.map(({ expectation }) => expectation),
];

/** Whether the verdict needs more than the counts of operations. `writes.lost` is computed from the history. */
export function readsMetrics(scenario: Scenario): boolean {
  const { sometimes = [], monitoring, protocol } = scenario;
  if (monitoring !== undefined) return true;
  if (protocol.unfinished !== undefined) return true;
  if (sometimes.some(({ type }) => type === "metrics")) return true;
  return expectationsOf(scenario).some((one) => one.type === "metric" && one.metric !== "writes.lost");
}
