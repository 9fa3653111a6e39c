/** What a crash did to a real program's files. Each file has a `damage` event, whose cause is the crash. */
import type { TraceEvent } from "./event.ts";

/** In the order of `enum loss` in the supervisor. A `replacement` is lost if the name means an older file again. */
export const fileLosses = ["writes", "creation", "removal", "replacement"] as const;

export interface LostFile {
  readonly path: string;
  readonly lost: (typeof fileLosses)[number];
}

/** The `reason` of these events. */
export const BY_CRASH = "crash";

export function lostFileOf({ kind, reason, name, data }: TraceEvent): LostFile | undefined {
  if (kind !== "damage" || reason !== BY_CRASH) return undefined;
  return { path: name, lost: Object(data).lost };
}
