/** Finds the error that requests keep getting after the faults have ended. */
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

const endpointOf = (step: Exchange): string => `${step.client} ${step.server} ${kindOf(step)}`;
const hasError = (step: Exchange): boolean => errorOf(step) !== undefined;
const isPassedOn = ({ handler }: Exchange): boolean => handler?.exchanges.some(hasError) === true;
const failsCall = ({ work }: Exchange): boolean =>
  work.request === undefined ? work.kind === "call" : hasError(work.request) && failsCall(work.request);

/** It is the innermost error of the test's calls. With `ofWorkers`, it may be that of a request which used to work. */
export function lastingError({ works, recording, failure }: Focus, ofWorkers: boolean): FoundError | undefined {
  const answered = stepsIn(works).filter(({ replied }) => replied !== undefined && replied.timeNs <= failure.atNs);
  const calmNs = Math.max(
    0,
    ...recording.faults.map(({ fault, from, until }) => (fault < 0 ? 0 : (until ?? from).timeNs)),
  );
  const lasting = grouped(answered, endpointOf).flatMap((steps) => {
    const errors = steps.slice(steps.findLastIndex((one) => !hasError(one)) + 1);
    const hasWorked = errors.length < steps.length;
    return errors.filter((one) => one.statement !== undefined && !isPassedOn(one) && (hasWorked || failsCall(one)));
  });
  const groups = grouped(lasting, (one) => `${one.server} ${errorOf(one)?.replace(/[\w-]*\d[\w-]*/g, "")}`)
    .filter((errors) => errors.filter(({ sent }) => sent.timeNs >= calmNs).length >= MIN_ERRORS)
    .sort((a, b) => b.length - a.length);
  const errors = groups.find((group) => group.some(failsCall)) ?? (ofWorkers ? groups[0] : undefined);
  const first = errors?.sort((a, b) => a.order - b.order)[0];
  if (errors === undefined || first === undefined) return undefined;
  const own = answered.filter((one) => one.client === first.client && one.order < first.order && !hasError(one));
  const success = own.findLast((one) => endpointOf(one) === endpointOf(first));
  const load = own.findLast((one) => replyValues(one).join() === first.script?.digest);
  const faults = recording.faults.filter(
    ({ from, until }) => from.event < (first.replied?.event ?? 0) && (until ?? from).event > (success?.sent.event ?? 0),
  );
  const fault = faults.findLast((one) => affects(one, [first.server], recording)) ?? faults.at(-1);
  const facts = {
    error: errorOf(first) as string,
    clients: [...new Set(errors.map(({ client }) => endpointName(client, recording.names)))].sort(),
    count: errors.length,
    first: stepFact(first, recording),
    ...(success && { lastSuccessNs: stepFact(success, recording).atNs }),
    ...(fault && { fault: faultFact(fault) }),
  };
  return { facts, steps: [load, success, first, errors.at(-1)].filter((one) => one !== undefined) };
}
