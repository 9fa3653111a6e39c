/**
 * Guards the trial runs from which a hunt learns about a protocol. They come before any worker or seed, so a handler that
 * never returns would hang the command or the test. Such a trial shows nothing. The hunt's own runs then meet the same
 * handler, and report it with a seed and a scenario.
 */
import type { AnyProtocol } from "../../protocol.ts";
import type { Guard } from "../../run/drive.ts";
import { DEFAULT_HANDLER_LIMIT_MS, StoppedRunError, watchdog } from "../workers/watchdog.ts";

/** Each further trial of these protocols would cost the whole limit again. */
const stuck = new WeakSet<AnyProtocol>();

/** Undefined if a handler of this protocol did not return, in this trial or in an earlier one. */
export function guardedTrial<Seen>(
  protocol: AnyProtocol,
  trial: (guard: Guard) => Seen,
  limitMs = DEFAULT_HANDLER_LIMIT_MS,
): Seen | undefined {
  if (stuck.has(protocol)) return undefined;

  try {
    return trial(watchdog(limitMs));
  } catch (error) {
    if (!(error instanceof StoppedRunError)) throw error;
    stuck.add(protocol);
    return undefined;
  }
}
