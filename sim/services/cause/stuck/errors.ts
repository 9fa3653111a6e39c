/**
 * Finds the error that requests keep getting after the faults have ended. For each client, server and kind of
 * request it takes the errors since the last success. These are grouped by server and message, ignoring numbers and
 * ids. A group counts if at least `MIN_ERRORS` of its requests were sent after the last injected fault.
 */
import type { Exchange } from "../../../explain/data/exchange.ts";
import type { LastingError } from "../../../explain/data/stuck.ts";
import { endpointName } from "../../../explain/names.ts";
import { replyValues, type Focus } from "../data/focus.ts";
import { affects, errorOf, faultFact, kindOf, stepFact, stepsIn } from "./steps.ts";

export interface FoundError {
  readonly facts: LastingError;
  /** The last success, and the first and the last error. */
  readonly steps: readonly Exchange[];
}

const MIN_ERRORS = 3;

function grouped(steps: readonly Exchange[], keyOf: (step: Exchange) => string): Exchange[][] {
  const groups = new Map<string, Exchange[]>();
  for (const step of steps) {
    const key = keyOf(step);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)?.push(step);
  }
  return [...groups.values()];
}

/** Requests are in one series if they have the same client, server and kind. */
const seriesOf = (step: Exchange): string => `${step.client} ${step.server} ${kindOf(step)}`;
const hasError = (step: Exchange): boolean => errorOf(step) !== undefined;
/** Whether the request's handler got an error itself, which is then the one to report. */
const isPassedOn = ({ handler }: Exchange): boolean => handler?.exchanges.some(hasError) === true;
/** Whether an error in this step was passed up, through each request, to a call of the test. */
const failsCall = ({ work }: Exchange): boolean =>
  work.request === undefined ? work.kind === "call" : hasError(work.request) && failsCall(work.request);

/**
 * The error that keeps failing the test's calls, at the innermost request that has it. If an API returns 500 because
 * its query fails, this is the query's error. With `ofWorkers`, if no error fails a call, it is the most frequent error
 * of any series that used to succeed.
 */
export function lastingError({ works, recording, failure }: Focus, ofWorkers: boolean): FoundError | undefined {
  const answered = stepsIn(works).filter(({ replied }) => replied !== undefined && replied.timeNs <= failure.atNs);
  // `fault` is -1 for a process that crashed by itself, which does not count.
  const faultsEndNs = Math.max(
    0,
    ...recording.faults.map(({ fault, from, until }) => (fault < 0 ? 0 : (until ?? from).timeNs)),
  );

  const lasting = grouped(answered, seriesOf).flatMap((steps) => {
    const errors = steps.slice(steps.findLastIndex((step) => !hasError(step)) + 1);
    const hasWorked = errors.length < steps.length;
    const innermost = errors.filter((step) => step.statement !== undefined && !isPassedOn(step));
    return hasWorked ? innermost : innermost.filter(failsCall);
  });

  // The expression removes each word with a digit, such as `order-7`.
  const groups = grouped(lasting, (step) => `${step.server} ${errorOf(step)?.replace(/[\w-]*\d[\w-]*/g, "")}`)
    .filter((errors) => errors.filter(({ sent }) => sent.timeNs >= faultsEndNs).length >= MIN_ERRORS)
    .sort((a, b) => b.length - a.length);
  const errors = groups.find((group) => group.some(failsCall)) ?? (ofWorkers ? groups[0] : undefined);
  const first = errors?.sort((a, b) => a.order - b.order)[0];
  if (errors === undefined || first === undefined) return undefined;

  const earlierSuccesses = answered.filter(
    (step) => step.client === first.client && step.order < first.order && !hasError(step),
  );
  const success = earlierSuccesses.findLast((step) => seriesOf(step) === seriesOf(first));
  // For a Redis script that is called by its digest, the step that returned this digest is shown too.
  const scriptLoad = earlierSuccesses.findLast((step) => replyValues(step).join() === first.script?.digest);

  // The fault to blame was active between the last success and the first error.
  const successEvent = success?.sent.event ?? 0;
  const errorEvent = first.replied?.event ?? 0;
  const faults = recording.faults.filter(
    ({ from, until = from }) => from.event < errorEvent && until.event > successEvent,
  );
  const fault = faults.findLast((candidate) => affects(candidate, [first.server], recording)) ?? faults.at(-1);

  const facts = {
    error: errorOf(first) as string,
    clients: [...new Set(errors.map(({ client }) => endpointName(client, recording.names)))].sort(),
    count: errors.length,
    first: stepFact(first, recording),
    ...(success && { lastSuccessNs: stepFact(success, recording).atNs }),
    ...(fault && { fault: faultFact(fault) }),
  };
  return { facts, steps: [scriptLoad, success, first, errors.at(-1)].filter((step) => step !== undefined) };
}
