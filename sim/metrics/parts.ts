/** The election and message metrics of each part of a protocol, such as `shard-2.leader.changes`. */
import type { TraceEvent } from "../trace/event.ts";
import { electionMetrics } from "./elections.ts";
import { type Leaderships, type PartNodes } from "./leaderships.ts";
import { partOf } from "../record/leaders.ts";
import type { MetricInfo, MetricValues } from "./metric.ts";

const perPart: Readonly<Record<string, MetricInfo>> = {
  ...electionMetrics,
  "elections.started": { unit: "count", summary: "Elections started." },
  "leader.changes": { unit: "count", summary: "Elections won, including the first one." },
  "messages.sent": { unit: "count", summary: "Messages sent, including requests to the part but not their replies." },
  "messages.bytes": { unit: "bytes", summary: "The total size of those messages." },
};

/** The names of the parts' metrics, as a pattern. */
export const PART_METRIC = `^[A-Za-z][A-Za-z0-9_-]*\\.(${Object.keys(perPart).join("|").replaceAll(".", "\\.")})$`;

export function partInfos(parts: object = {}): Record<string, MetricInfo> {
  return Object.fromEntries(
    Object.keys(parts).flatMap((part) =>
      Object.entries(perPart).map(([name, info]) => [
        `${part}.${name}`,
        { ...info, summary: `In the part ${part}. ${info.summary}` },
      ]),
    ),
  );
}

/** What a name means if it has the form of a part's metric. */
export function partInfo(name: string): MetricInfo | undefined {
  const rest = name.slice(name.indexOf(".") + 1);
  return Object.hasOwn(perPart, rest) ? perPart[rest] : undefined;
}

interface Counts {
  sent: number;
  bytes: number;
}

export class PartMetrics {
  readonly #nodes: number;
  readonly #parts = new Map<string, Counts>();

  constructor(nodes: number, partNodes: PartNodes) {
    this.#nodes = nodes;
    for (const part of Object.keys(partNodes)) this.#parts.set(part, { sent: 0, bytes: 0 });
  }

  event(event: TraceEvent): void {
    if (event.kind !== "send" || event.node >= this.#nodes) return;
    const counts = this.#parts.get(partOf(event.name));
    if (counts === undefined) return;
    counts.sent += 1;
    counts.bytes += event.bytes;
  }

  report(values: MetricValues, elections: Leaderships, nowNs: number, percentiles?: readonly string[]): void {
    for (const [part, { sent, bytes }] of this.#parts) {
      const partValues: MetricValues = {
        ...elections.values(nowNs, part, percentiles),
        "messages.sent": sent,
        "messages.bytes": bytes,
      };
      for (const name in { ...perPart, ...partValues }) values[`${part}.${name}`] = partValues[name] ?? null;
    }
  }
}
