/**
 * Records what a test's calls overlook: failed assertions that they catch, promises that they assert without
 * `await`, and HTTP errors. The call is stored in the async scope, so its callbacks inherit it. A place is a line
 * of the test.
 */
import type { Oversights, TestFunction } from "../../service-bridge.ts";
import { perBoot } from "../reset.ts";
import { current } from "../scheduling/tasks.ts";
import { currentSite } from "./places.ts";
import { vacuousAssertions } from "./vacuous.ts";

export interface WatchedCall {
  readonly stage: TestFunction;
  /** The places of assertions that failed, and did not hold on a later try in the same call. */
  readonly failed: Set<string>;
  hasThrown: boolean;
  hasAsserted: boolean;
  /** The lowest status of its HTTP responses. */
  bestStatus?: number;
}

const KEY = {};
const withFailures = perBoot(new Set<WatchedCall>());
const unawaited = perBoot(new Set<string>());

const currentCall = (): WatchedCall | undefined => current.scope?.get(KEY) as WatchedCall | undefined;
const place = (): string => currentSite() ?? "an unknown place";

/** Attributes the asynchronous work that starts from here to a new call. Only the last attempt of `check` counts. */
export function watchCall(stage: TestFunction): WatchedCall {
  if (stage === "check") for (const earlier of withFailures) if (earlier.stage === stage) withFailures.delete(earlier);
  const call = { stage, failed: new Set<string>(), hasThrown: false, hasAsserted: false };
  current.scope = new Map(current.scope).set(KEY, call);
  return call;
}

export function noteAssertion(holds: boolean): void {
  const call = currentCall();
  if (call === undefined) return;
  call.hasAsserted = true;
  if (holds && call.failed.size > 0) call.failed.delete(place());
  if (holds) return;
  call.failed.add(place());
  withFailures.add(call);
}

export const isInCheck = (): boolean => currentCall()?.stage === "check";

export const noteUnawaited = (): void => void unawaited.add(place());

export function noteResponse(status: number): void {
  const call = currentCall();
  if (call !== undefined) call.bestStatus = Math.min(status, call.bestStatus ?? status);
}

/** Set if the call got only HTTP errors and asserted nothing. */
export const ignoredStatusOf = ({ bestStatus = 0, hasAsserted }: WatchedCall): number | undefined =>
  bestStatus >= 400 && !hasAsserted ? bestStatus : undefined;

export function oversights(): Oversights {
  const swallowed = [...withFailures].flatMap(({ failed, hasThrown }) => (hasThrown ? [] : [...failed]));
  return { swallowed: [...new Set(swallowed)], unawaited: [...unawaited], vacuous: vacuousAssertions() };
}
