/**
 * What durability cost: a sync is the dearest thing that a node does, and what is written wears the disk out. And how
 * often disks failed: what they lost or changed is counted where it happens, whether or not anybody ever notices.
 */
import type { MetricInfo, MetricValues } from "./metric.ts";
import { ratio } from "./metric.ts";
import type { Usage } from "./window.ts";

export const diskMetrics = {
  syncs: { unit: "count", summary: "Disk syncs (fsync) completed on all nodes." },
  "syncs.perOperation": { unit: "number", summary: "Disk syncs on all nodes per completed operation." },
  "bytes.written": { unit: "bytes", summary: "Bytes written to disk on all nodes: changes saved by `persist`, and writes to files." },
  "bytes.written.perOperation": { unit: "bytes", summary: "Write amplification: bytes written to disk on all nodes per completed operation." },
  "disk.errors": { unit: "count", summary: "Disk writes and syncs that returned an error." },
  "disk.damaged": { unit: "count", summary: "Disk locations damaged by bit rot, lost writes or misdirected writes, whether or not the damage was detected." },
  "disk.found": { unit: "count", summary: "Node starts at which a checksum revealed disk damage." },
} as const satisfies Record<string, MetricInfo>;

export class Disks {
  syncs = 0;
  bytes = 0;
  errors = 0;
  damaged = 0;
  found = 0;

  report(values: MetricValues, used: Usage): void {
    values["syncs"] = this.syncs;
    values["syncs.perOperation"] = ratio(used.syncs, used.completed);
    values["bytes.written"] = this.bytes;
    values["bytes.written.perOperation"] = ratio(used.bytesWritten, used.completed);
    values["disk.errors"] = this.errors;
    values["disk.damaged"] = this.damaged;
    values["disk.found"] = this.found;
  }
}
