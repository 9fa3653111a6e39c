/** The CPU time of this process and all its descendants: a hunt's workers, supervisors, and real programs. */
import { readFileSync } from "node:fs";
import { sum } from "../data/sum.ts";

/** Linux reports times in these ticks on every processor. */
const TICK_MS = 10;

/** Empty without /proc, or if the process has just been reaped. */
function read(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

/** Fields 14 to 17 in proc(5): the user and system time of the process, and of the children that it has reaped. */
function ticksOf(id: string): number[] {
  const status = read(`/proc/${id}/stat`);
  // Field 2, the command in parentheses, may contain spaces. So the split starts at field 3, the state.
  const fromState = status.slice(status.lastIndexOf(")") + 2).split(" ");
  return fromState.slice(11, 15).map(Number);
}

function descendantsOf(id: string): string[] {
  const children: string[] = read(`/proc/${id}/task/${id}/children`).match(/\d+/g) ?? [];
  return [...children, ...children.flatMap(descendantsOf)];
}

export function cpuMs(): readonly [self: number, descendants: number] {
  const { user, system } = process.cpuUsage();
  const self = String(process.pid);
  // `cpuUsage` covers this process's own time, so only that of its reaped children is taken from /proc.
  const ticks = [...ticksOf(self).slice(2), ...descendantsOf(self).flatMap(ticksOf)];
  return [(user + system) / 1000, TICK_MS * sum(ticks)];
}

/** Returns a function for the CPU milliseconds used since. Call it before killing a worker, whose time is then lost. */
export function startCpuClock(): () => number {
  const [self, descendants] = cpuMs();
  let highestMs = 0;
  return () => {
    const usedMs = cpuMs().reduce((sum, ms) => sum + ms, -self - descendants);
    highestMs = Math.max(highestMs, Math.round(usedMs));
    return highestMs;
  };
}

/** The words that follow a wall time in a report. */
export const cpuText = (ms: number | undefined): string =>
  ms === undefined ? "" : `, with ${(ms / 1000).toFixed(1)} s of CPU time in all processes`;
