/** Decodes the record of `native/shim/inspect/trace.c`, and words it. */
import type { TracedCall } from "../../runtime/program-settings.ts";
import { builtin } from "../../platform/machine.ts";
import type { Report } from "./messages.ts";
import { signalName } from "./refusals.ts";

/** In the order of `enum call_phase`. */
const PHASES = ["returned", "unfinished", "signaled", "exited"] as const;
const HEADER_BYTES = 16;
const ERESTARTSYS = 512;
const MAX_ERROR = 4095;
/** Larger results are addresses. */
const MAX_COUNT = 2 ** 40;

export function decodeCall({ id: thread, values: [process, index], bytes }: Report): TracedCall {
  const place = { timeNs: Number(bytes.readBigInt64LE(0)), process, thread };
  const result = Number(bytes.readBigInt64LE(8));
  const [name = "", text = ""] = bytes.toString("latin1", HEADER_BYTES).split("\0");
  const phase = PHASES[index] ?? "returned";
  if (phase === "signaled") return { ...place, phase, signal: result };
  if (phase === "exited") return { ...place, phase, status: result };
  const call = { ...place, name, arguments: text };
  return phase === "returned" ? { ...call, phase, result } : { ...call, phase };
}

function formatResult(result: number): string {
  if (result === -ERESTARTSYS) return "? (interrupted by a signal)";
  if (result >= 0 || result < -MAX_ERROR) return result > MAX_COUNT ? `0x${result.toString(16)}` : String(result);
  const found = Object.entries(builtin("os").constants.errno).find(([, number]) => number === -result);
  return `-1 ${found?.[0] ?? `error ${-result}`}`;
}

/** For example `openat(-100, "/data/log", 0x41, 0644) = 3`, without the time and the ids. */
export function formatCall(call: TracedCall): string {
  if (call.phase === "signaled") return `--- ${signalName(call.signal)} ---`;
  if (call.phase === "exited") {
    const signal = call.status & 127;
    return `+++ ${signal === 0 ? `exited with ${call.status >> 8}` : `killed by ${signalName(signal)}`} +++`;
  }
  return `${call.name}(${call.arguments}) ${call.phase === "returned" ? `= ${formatResult(call.result)}` : "..."}`;
}
