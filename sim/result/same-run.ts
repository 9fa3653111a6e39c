/** Whether a rerun repeats a recorded run. A changed invariant or `merge` can keep the digest and change the verdict. */
import type { RunResult } from "./result.ts";

const findingsOf = ({ violations, expectations }: RunResult): string =>
  JSON.stringify([
    violations.map(({ invariant, atNs }) => [invariant, atNs]),
    expectations.filter(({ verdict }) => verdict === "fail").map(({ name }) => name),
  ]);

export const isSameRun = (recorded: RunResult, again: RunResult): boolean =>
  recorded.digest === again.digest && findingsOf(recorded) === findingsOf(again);
