/** The figures that Maelstrom reports, by its definitions: messages per operation, and how long elements take to spread. */
import { increment } from "../../data/maps.ts";
import { sum } from "../../data/sum.ts";
import { withRemarks } from "../../explain/remarks/fields.ts";
import { remark } from "../../explain/remarks/remark.ts";
import type { Value } from "../../protocol.ts";
import { canonicalJson } from "../../guests/maelstrom/json.ts";
import { serviceNames } from "../../guests/maelstrom/services.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { outsiders } from "../../world/endpoints.ts";
import type { ScenarioRun } from "../../app/run/run.node.ts";
import type { TestResult, TestRun } from "./report.ts";

export interface MessageCount {
  readonly count: number;
  /** Per invoked operation, including final reads; null if there were none. */
  readonly perOperation: number | null;
}

export interface Figures {
  /** `servers` are the messages between nodes, and between nodes and services. */
  readonly messages: { readonly [Who in "all" | "clients" | "servers"]: MessageCount };
  /** For sets: the time from an element's acknowledgement to the start of the last read that lacked it. */
  readonly stableLatency?: { readonly medianNs: number; readonly p99Ns: number; readonly maxNs: number };
}

interface Read {
  readonly invokedNs: number;
  readonly elements: readonly Value[];
}

/** Collects the figures from a run's events. Call `addTo` once the run is over. */
export class Statistics implements TraceSink {
  /** When an operation last started or ended. */
  lastActivityNs = 0;
  /** By endpoint: whether it is a client, and not a node or one of Maelstrom's services. */
  readonly #isClient: readonly boolean[];
  readonly #isSet: boolean;
  readonly #sent = { clients: 0, servers: 0 };
  /** The start of each pending operation. */
  readonly #pending = new Map<number, number>();
  /** By name of operation: the number of invocations, and whether any completed. */
  readonly #attempted = new Map<string, number>();
  readonly #completed = new Set<string>();
  /** By element of a set: when its `add` was acknowledged. */
  readonly #acknowledged = new Map<string, number>();
  readonly #reads: Read[] = [];

  constructor({ world, model }: Scenario) {
    this.#isClient = [...world.nodes.map(() => false), ...outsiders(world).map((name) => !serviceNames.includes(name))];
    this.#isSet = model === "set";
  }

  get isIdle(): boolean {
    return this.#pending.size === 0;
  }

  event({ kind, node, peer, time, operation, name, data, reason }: TraceEvent): void {
    if (kind === "send") {
      const involvesClient = this.#isClient[node] || this.#isClient[peer];
      this.#sent[involvesClient ? "clients" : "servers"] += 1;
    }
    if (kind !== "invoke" && kind !== "ok" && kind !== "fail" && kind !== "info") return;

    this.lastActivityNs = time;
    if (kind === "invoke") {
      increment(this.#attempted, name);
      this.#pending.set(operation, time);
      return;
    }

    // A compare-and-set that found another value ("mismatch") has completed too.
    if (kind === "ok" || reason === "mismatch") this.#completed.add(name);
    if (kind === "ok" && this.#isSet) {
      if (name === "add") this.#acknowledged.set(canonicalJson(data as Value), time);
      else this.#reads.push({ invokedNs: this.#pending.get(operation) ?? 0, elements: data as readonly Value[] });
    }
    this.#pending.delete(operation);
  }

  /**
   * Adds the figures to the run's result. It also warns of each kind of operation that never completed in a run that
   * passed, because a consistency check passes such a history without having tested that operation.
   */
  addTo(run: ScenarioRun, details: Omit<TestResult["maelstrom"], keyof Figures>): TestRun {
    const mayMislead = this.#completed.size > 0 && run.result.verdict === "pass";
    const untested = [...this.#attempted].filter(([f]) => mayMislead && !this.#completed.has(f));
    const remarks = untested.map(([f, attempts]) => remark("operation.untested", f, { attempts }));
    const maelstrom = { ...details, ...this.figures() };
    return { ...run, result: { ...withRemarks(run.result, remarks), maelstrom } };
  }

  figures(): Figures {
    const operations = sum([...this.#attempted.values()]);
    const messageCount = (count: number): MessageCount => ({
      count,
      perOperation: operations === 0 ? null : count / operations,
    });
    const { clients, servers } = this.#sent;
    const messages = {
      // oxlint-disable-next-line id-denylist -- The JSON result has this key.
      all: messageCount(clients + servers),
      clients: messageCount(clients),
      servers: messageCount(servers),
    };

    const latencies = this.#stableLatencies().sort((a, b) => a - b);
    if (latencies.length === 0) return { messages };
    const quantile = (share: number): number =>
      latencies[Math.min(latencies.length - 1, Math.floor(latencies.length * share))]!;
    return { messages, stableLatency: { medianNs: quantile(0.5), p99Ns: quantile(0.99), maxNs: quantile(1) } };
  }

  /**
   * Walks the reads from the latest to the earliest. An element's latency ends at the first of them that lacks it, and
   * is 0 if every read after its acknowledgement has it. An element that the last read lacks is lost, and has no latency.
   */
  #stableLatencies(): number[] {
    if (this.#reads.length === 0) return [];

    const latencies: number[] = [];
    const undecided = new Map(this.#acknowledged);
    const latestFirst = this.#reads.toSorted((a, b) => b.invokedNs - a.invokedNs);
    for (const [index, { invokedNs, elements }] of latestFirst.entries()) {
      const present = new Set(
        elements.map((element) => (typeof element === "number" ? String(element) : canonicalJson(element))),
      );
      for (const [element, acknowledgedNs] of undecided) {
        if (present.has(element) && invokedNs > acknowledgedNs) continue;
        undecided.delete(element);
        if (index > 0) latencies.push(Math.max(0, invokedNs - acknowledgedNs));
      }
    }
    return [...latencies, ...[...undecided].map(() => 0)];
  }
}
