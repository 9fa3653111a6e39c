/** Where in the user's own files something happened, such as the creation of a promise that never settles. */
import type { Unsettled } from "../../service-bridge.ts";
import { boot, framesOf } from "../host.ts";
import { onReset } from "../reset.ts";
import { alarmCount, steadyNs } from "../scheduling/loop.ts";
import { isPending, type SimulatedPromise } from "../scheduling/promise.ts";
import { watchers } from "../scheduling/tasks.ts";
import { stackUntilPackage } from "../stacks.ts";
import { traceOrigins } from "./origins.ts";

/** Matches `    at name (file:line:column)`, and captures `file:line` and the column. */
const FRAME = /^ +at (?:.*? \()?(.+?:\d+):(\d+)\)?$/gm;

const placesIn = (error: unknown): string[] => [...framesOf(error).matchAll(FRAME)].map((match) => match[1] as string);
const isOwn = (place: string): boolean => !place.includes("node_modules/");

export const isFromPackage = (error: unknown): boolean => !isOwn(placesIn(error)[0] ?? "");

/** Enough to get past the environment's own frames. */
const CALLER_DEPTH = 6;

/** The `file:line:column` that called into the environment, or "" if it is unknown. */
export function callerPlace(): string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = CALLER_DEPTH;
  const origin = new Error();
  Error.stackTraceLimit = limit;
  const [frame] = framesOf(origin).matchAll(FRAME);
  return frame === undefined ? "" : `${frame[1]}:${frame[2]}`;
}

export const isCalledByPackage = (place = callerPlace()): boolean => !isOwn(place);

/** The user's line that is running. */
export const currentSite = (): string | undefined => placesIn(new Error()).find(isOwn);

/** Settled promises are forgotten whenever the list has doubled. */
const MIN_SWEEP_LENGTH = 256;
/** Capturing a stack costs time for each frame, and only the creator's matters. */
const STACK_DEPTH = 4;

let created: { readonly promise: SimulatedPromise; readonly origin: Error; readonly createdNs: number }[] = [];
let sweepAt = MIN_SWEEP_LENGTH;

onReset(() => {
  created = [];
  sweepAt = MIN_SWEEP_LENGTH;
  watchers.onExecutor = undefined;
});

export function watchCode(): void {
  if (boot.isTraced === true) traceOrigins();
  if (boot.service !== undefined) watchers.onExecutor = remember;
}

/**
 * Runs a promise's executor, and notes where the promise was created. One that set a timer is not stuck, so is
 * skipped.
 */
function remember(promise: object, runExecutor: () => void): void {
  const alarms = alarmCount();
  runExecutor();
  if (alarmCount() !== alarms || !isPending(promise as SimulatedPromise)) return;
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = STACK_DEPTH;
  created.push({ promise: promise as SimulatedPromise, origin: new Error(), createdNs: steadyNs() });
  Error.stackTraceLimit = limit;
  if (created.length < sweepAt) return;
  created = created.filter((entry) => isPending(entry.promise));
  sweepAt = Math.max(MIN_SWEEP_LENGTH, 2 * created.length);
}

/** The pending promises that the user's own code created. Packages keep some pending for as long as they run. */
export function unsettled(): Unsettled[] {
  return created.flatMap(({ promise, origin, createdNs }) => {
    const [place] = isPending(promise) ? placesIn({ stack: stackUntilPackage(origin) }) : [];
    return place !== undefined && isOwn(place) ? [{ place, ageNs: steadyNs() - createdNs }] : [];
  });
}
