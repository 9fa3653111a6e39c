/** The scans of an architecture that went past a row, if no scan ever returned it. */
import { isCall, isWrite, keysOf, type CallEntry, type Entry } from "./change-entries.ts";

function keysIn({ call: { ended } }: CallEntry): string[] | undefined {
  const value = ended?.reply.type === "ok" ? ended.reply.value : undefined;
  return Array.isArray(value) ? value.map((row) => row?.key) : undefined;
}

/** The first that returned a later row before this one was written, and the first that started after its write. */
export function scansPast(key: string, entries: readonly Entry[]): CallEntry[] {
  const calls = entries.filter(isCall).sort((a, b) => a.event - b.event);
  const write = calls.find(({ call }) => isWrite(call) && keysOf(call.started).includes(key))?.call;
  if (write?.ended?.reply.type !== "ok") return [];
  const scans = calls.filter((entry) => {
    const { method, target, key: prefix } = entry.call.started;
    return method === "scan" && target === write.started.target && key.startsWith(prefix) && keysIn(entry);
  });
  if (scans.some((scan) => keysIn(scan)!.includes(key))) return [];
  const writtenNs = write.startNs + write.ended.afterNs;
  const early = scans.find((scan) => scan.atNs < writtenNs && keysIn(scan)!.some((other) => other > key));
  return [early, scans.find(({ atNs }) => atNs >= writtenNs)].filter((scan) => scan !== undefined);
}
