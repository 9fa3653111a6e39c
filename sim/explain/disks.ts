/** Faults of disks, and what nodes meet on them, in words. */
import type { TraceEvent } from "../trace/event.ts";
import { lostFileOf, type LostFile } from "../trace/lost-files.ts";
import type { FaultData } from "./fault.ts";
import { formatDistribution, formatShare } from "./quantity.ts";
import { formatValue, listOf } from "./value.ts";

/** The phrase of a fault of disks; undefined for all others. */
export function diskPhrase(kind: string, data: FaultData): string | undefined {
  const nodes = listOf(data.nodes ?? []);
  const isOne = data.nodes?.length === 1;
  const disks = isOne ? `the disk of ${nodes}` : `the disks of ${nodes}`;
  switch (kind) {
    case "diskSlow":
      return `disk syncs on ${nodes} take ${data["by"] === undefined ? "longer" : `${formatDistribution(data["by"])} longer`}`;
    case "diskStall":
      return `${disks} ${isOne ? "stalls" : "stall"}: writes and syncs block`;
    case "diskFull":
      return `${disks} ${isOne ? "is" : "are"} full`;
    case "diskError":
      return `${some(data, "disk syncs")} on ${nodes} fail, and the unwritten pages ${data["pages"] === "dirty" ? "stay dirty" : "are lost"}`;
    case "bitrot":
      return `bit rot corrupts ${disks}${noticed(data)}`;
    case "lostWrite":
      return `${some(data, "disk syncs")} on ${nodes} report success but write nothing${noticed(data)}`;
    case "misdirected":
      return `${some(data, "disk writes")} on ${nodes} go to the wrong location${noticed(data)}`;
    default:
      return undefined;
  }
}

const some = (data: FaultData, what: string): string => (data["rate"] === undefined || data["rate"] === 1 ? what : `${formatShare(data["rate"])} of ${what}`);

const noticed = ({ detected }: FaultData): string => (detected === undefined || detected === null ? "" : detected === true ? " (a checksum detects it at the next boot)" : " (no checksum detects it)");

/** An event of a disk: `n1 gets a disk error: a sync failed`. */
export function describeDisk(event: TraceEvent, who: string): string {
  switch (event.kind) {
    case "diskError":
      return event.reason === "full" ? `${who} gets a disk error: the disk is full` : `${who} gets a disk error: a ${event.name} failed`;
    case "damage":
      return describeDamage(event, who);
    default:
      return `${who} ${describeRecovery(event.name)}`;
  }
}

const MAX_NAMED_FILES = 3;

/** `its unsynced writes to /data/log and the creation of /data/index` */
export function describeLostFiles(files: readonly LostFile[]): string {
  const named = files.slice(0, MAX_NAMED_FILES);
  const phrases = [...new Set(named.map(({ lost }) => lost))].map((kind) => {
    const paths = listOf(named.filter(({ lost }) => lost === kind).map(({ path }) => path));
    return kind === "writes" ? `its unsynced writes to ${paths}` : `the ${kind} of ${paths}`;
  });
  return listOf(files.length > named.length ? [...phrases, "changes to other files"] : phrases);
}

function describeDamage(event: TraceEvent, who: string): string {
  const { name, reason, data } = event;
  const lostFile = lostFileOf(event);
  if (lostFile !== undefined) return `${who} loses ${describeLostFiles([lostFile])} in the crash`;
  const { at, to, was, is } = (data ?? {}) as { readonly [part: string]: unknown };
  const file = name === "" ? "the saved state" : name;
  const place = at === undefined ? file : `${file} at ${String(at)}`;
  if (reason === "lost") return `${who}'s disk loses a write to ${place}`;
  if (reason !== "misdirected") return `bit rot on ${who} changes ${place} from ${formatValue(was ?? null)} to ${formatValue(is ?? null)}`;
  return `${who}'s disk misdirects a write meant for ${place}${to === undefined ? "" : `: it lands at ${String(to)}`}`;
}

/** What a node does that finds its disk damaged when it starts. */
export function describeRecovery(how: string): string {
  switch (how) {
    case "halt":
      return "detects disk corruption and stays down";
    case "discard":
      return "detects disk corruption and starts with an empty disk";
    default:
      return "detects disk corruption and truncates its data at that point";
  }
}
