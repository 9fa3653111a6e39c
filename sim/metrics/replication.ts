/**
 * Follower lag and log size. They are sampled from what the nodes show, not counted from events, so measuring them does
 * not change a digest. They apply to any protocol or part that shows `commitIndex` and `log`.
 */
import type { Evidence } from "../check/evidence.ts";
import { Log } from "../data/log.ts";
import { Histogram } from "./histogram.ts";
import { Cadence } from "./kinds/cadence.ts";
import { staleSince, staleText, type Claim, type RunEnd } from "./kinds/gaps.ts";
import type { MetricInfo } from "./metric.ts";
import { percentileValues } from "./percentiles.ts";

/** The fields of a node's state that its protocol exposes. A part's fields have the part's name as a prefix. */
type Shown = { readonly [field: string]: unknown };

const INTERVAL_NS = 100_000_000;
const COMMIT_INDEX = "commitIndex";

const lag = (which: string): MetricInfo => ({
  unit: "count",
  needsLoad: true,
  summary: `How many entries a follower's commit index is behind its leader's, sampled every 100 ms: ${which}. A follower that is down counts with its last value.`,
});

export const replicationMetrics: Readonly<Record<string, MetricInfo>> = {
  "follower.lag.p50": lag("the median"),
  "follower.lag.p99": lag("the 99th percentile"),
  "follower.lag.max": lag("the maximum"),
  "log.entries.max": {
    unit: "count",
    summary: "The most entries in any node's replicated log, not counting compacted ones, sampled every 100 ms.",
  },
};

export class ReplicationSampler {
  readonly #lag = new Histogram();
  readonly #cadence = new Cadence();
  #mostEntries: number | null = null;
  /** The last commit index seen, by a part's field prefix and then by node. */
  readonly #committed = new Map<string, Map<string, number>>();

  /** `nodes`: what each running node shows. Returns the time of the next sample. */
  sample(nowNs: number, nodes: ReadonlyMap<string, Shown>): number {
    for (const [node, shown] of nodes) {
      for (const field in shown) if (field.endsWith(COMMIT_INDEX)) this.#recordProgress(field, node, shown);
    }
    // Sampling stops if nodes are running, and none has shown a replicated log.
    if (this.#committed.size === 0 && nodes.size > 0) return Infinity;

    const before = this.#lag.count;
    for (const [prefix, committed] of this.#committed) this.#measureLag(prefix, committed, nodes);
    // Only the time of this sample matters, to detect that sampling stopped.
    if (this.#lag.count > before) this.#cadence.sample(nowNs, 0);
    return nowNs - (nowNs % INTERVAL_NS) + INTERVAL_NS;
  }

  #recordProgress(field: string, node: string, shown: Shown): void {
    const prefix = field.slice(0, -COMMIT_INDEX.length);
    const index = shown[field];
    const log = shown[`${prefix}log`];
    if (typeof index !== "number" || !(log instanceof Log)) return;

    const byNode = this.#committed.get(prefix) ?? new Map<string, number>();
    byNode.set(node, index);
    this.#committed.set(prefix, byNode);
    this.#mostEntries = Math.max(this.#mostEntries ?? 0, log.length - log.base);
  }

  /** A deposed leader may not know it yet, so the one with the highest commit index counts. */
  #measureLag(prefix: string, committed: ReadonlyMap<string, number>, nodes: ReadonlyMap<string, Shown>): void {
    const [leader] = [...committed]
      .filter(([node]) => nodes.get(node)?.[`${prefix}role`] === "leader")
      .sort(([, a], [, b]) => b - a);
    if (leader === undefined) return;

    const [leaderName, leaderIndex] = leader;
    // The leader's `matchIndex` names its followers, if it shows one.
    const matchIndex = nodes.get(leaderName)?.[`${prefix}matchIndex`];
    const followers =
      typeof matchIndex === "object" && matchIndex !== null ? Object.keys(matchIndex) : committed.keys();
    for (const node of followers) {
      if (node !== leaderName) this.#lag.add(Math.max(0, leaderIndex - (committed.get(node) ?? 0)));
    }
  }

  /** Lag is sampled only while there is a leader. Undefined for a claim about another metric. */
  evidence({ metric, isUpperBound }: Claim, end: RunEnd): Evidence | undefined {
    if (!metric.startsWith("follower.lag.")) return undefined;
    const sinceNs = isUpperBound ? staleSince(this.#cadence, end) : undefined;
    const gap = sinceNs === undefined ? undefined : staleText("follower.lag", sinceNs, end);
    return { count: this.#lag.count, noun: "sample", gap };
  }

  values(percentiles: readonly string[] = []): { readonly [metric: string]: number | null } {
    return {
      "follower.lag.p50": this.#lag.percentile(500),
      "follower.lag.p99": this.#lag.percentile(990),
      ...percentileValues("follower.lag", this.#lag, percentiles),
      "follower.lag.max": this.#lag.max,
      "log.entries.max": this.#mostEntries,
    };
  }
}
