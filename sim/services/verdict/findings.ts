/**
 * The problems that a hunt counts across its runs of services, although they fail none: crashes, failed restarts,
 * logged errors, promises that never settled, and caught assertions. A finding's `key` is the same in every run
 * that has it.
 */
import type { Finding } from "../../campaign/jobs/job.ts";
import type { ProcessExitResult, ServicesResult } from "../../result/services.ts";
import { summaryOf } from "./error-summary.ts";
import { errorKey, programErrorText } from "./program-errors.ts";
import { withoutIds } from "./test-calls.ts";

/** How a process ended, on one line. Of a real program's output it has only the line that most likely says why. */
export const exitText = ({ message, stack, gist }: Pick<ProcessExitResult, "message" | "stack" | "gist">): string =>
  summaryOf({ message: gist ?? message, stack });

/** The exit's text without what varies between runs: a log line has times, ports, addresses and hexadecimal ids. */
const masked = (exit: ProcessExitResult): string =>
  exit.gist === undefined
    ? exitText({ ...exit, message: withoutIds(exit.message) })
    : exitText({ ...exit, gist: exit.gist.replace(/\b[\w.:-]*\d[\w.:-]*/g, "N") });

export const failedRestartText = (exit: ProcessExitResult): string =>
  `${exit.node} could not start again after a fault: it ${exitText(exit)}`;

export function findingsOf(result: ServicesResult): Finding[] {
  const { exits, unsettled, caught = [], failedRestarts = [], programErrors = [] } = result;
  const errors = programErrors.filter(({ defects, kind, isExit }) => (defects > 0 || kind === "bug") && !isExit);
  const serviceOf = ({ node }: ProcessExitResult): string => node.replace(/-\d+$/, "");
  const keyOf = (exit: ProcessExitResult): string => `${serviceOf(exit)} ${masked(exit)}`;
  const crashes = exits.filter((exit) => exit.isCrash && !failedRestarts.some((other) => keyOf(other) === keyOf(exit)));
  const plain = [
    ...unsettled.map((place) => `a promise created at ${place} never settled`),
    ...caught.map((place) => `the test caught a failed assertion at ${place}`),
  ];

  const findings = [
    ...failedRestarts.map((exit) => ({ key: `${keyOf(exit)}, at every start`, text: failedRestartText(exit) })),
    ...errors.map((error) => ({ key: errorKey(error), text: programErrorText(error) })),
    ...crashes.map((exit) => ({ key: keyOf(exit), text: `${exit.node} ${exitText(exit)}` })),
    ...plain.map((text) => ({ key: text, text })),
  ];
  return findings.filter(({ key }, index) => findings.findIndex((other) => other.key === key) === index);
}
