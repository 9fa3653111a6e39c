/** How the first process of a real program ended, with the output that most likely says why. */
import { endingText, errorText, type ProcessEnding } from "../../runtime/program-error.ts";
import { crashFor, type Crash } from "../common/guest.ts";
import type { Boot, Exit } from "./boot.ts";
import { suspectCall } from "./missing-calls.ts";
import { signalName } from "./refusals.ts";
import type { LastError } from "./tracebacks/watch.ts";

const CRASH_LINES = 5;
/** Node.js prints it after each uncaught error. */
const NODE_VERSION = /^Node\.js v\d/;
const DAEMON = ", which ended the processes that it had started. A server must stay in the foreground";

/** A shell and a JVM exit with 128 plus the signal that stopped them. Without a stop, that is a code like any other. */
function endingOf(exit: Exit, stopSignal: number | undefined): ProcessEnding {
  if ("signal" in exit) return { type: "signal", signal: signalName(exit.signal) };
  const isStopped = stopSignal !== undefined && exit.code === 128 + stopSignal;
  return isStopped ? { type: "signal", signal: signalName(stopSignal) } : { type: "exit", code: exit.code };
}

interface Circumstances {
  readonly nowNs: number;
  /** Set if the program was asked to stop. */
  readonly stopSignal: number | undefined;
  readonly error: LastError | undefined;
}

/** Describes any exit, including a clean one. `error` is the last traceback, and `gist` the message on one line. */
export function crashOf(exit: Exit, boot: Boot, { nowNs, stopSignal, error }: Circumstances): Crash {
  const ending = endingOf(exit, stopSignal);
  const plain = crashFor(ending);
  if (ending.type === "signal" && stopSignal !== undefined && ending.signal === signalName(stopSignal)) {
    return { ...plain, isRequested: true };
  }
  if ("code" in exit && exit.code === 0) {
    // A wrapper script may also exit with 0 after its server has failed, and leave only a helper behind.
    const isDaemon = exit.others > 0 && stopSignal === undefined && error === undefined && !boot.tail.hasError;
    if (isDaemon) return { ...plain, message: plain.message + DAEMON };
    if (exit.others === 0 || stopSignal !== undefined) return plain;
  }
  const call = suspectCall(boot, nowNs);
  const how =
    endingText(ending) + (call === undefined ? "" : ` after its call of ${call} failed, as that is not simulated`);
  const later = error?.linesSince.filter((line) => !NODE_VERSION.test(line)).slice(-2) ?? [];
  const lines = error === undefined ? boot.tail.lines.slice(-CRASH_LINES) : [errorText(error), ...later];
  if (lines.length === 0) return { ...plain, message: how };
  const gist = `${how}: ${error === undefined ? boot.tail.likeliestCause : errorText(error)}`;
  return { ...plain, message: `${how}: ${lines.join("\n")}`, gist, place: error?.place };
}
