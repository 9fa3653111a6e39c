/** What a crash did to a real program's files. Each file has a `damage` event, whose cause is the crash. */
import type { TraceEvent } from "./event.ts";

export interface LostFile {
  readonly path: string;
  /** A `replacement` is lost if the name means an older file again. */
  readonly lost: "writes" | "creation" | "removal" | "replacement";
}

/** The `reason` of these events. */
export const BY_CRASH = "crash";

export function lostFileOf({ kind, reason, name, data }: TraceEvent): LostFile | undefined {
  if (kind !== "damage" || reason !== BY_CRASH) return undefined;
  return { path: name, lost: Object(data).lost };
}
