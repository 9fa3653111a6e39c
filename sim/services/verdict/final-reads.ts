/**
 * Checks `converged` for a real cluster, whose state only its final reads show. After the workload, one session for
 * each instance reads every key. The check fails if two instances return different values for a key. Sets are
 * compared sorted.
 */
import type { Verdict } from "../../check/verdict.ts";
import { getOrAdd } from "../../data/maps.ts";
import { sumBy } from "../../data/sum.ts";
import { byCount, countOf, formatInstant, listOf } from "../../explain/index.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent } from "../../trace/event.ts";

interface Read {
  /** The value as JSON. */
  readonly text: string;
  readonly event: number;
  readonly time: number;
}

const MAX_VALUE_LENGTH = 60;
const MAX_ELEMENTS = 5;

export class FinalReads {
  readonly #instances: readonly string[];
  readonly #nodes: readonly string[];
  readonly #keys: readonly string[];
  /**
   * The endpoint of the session that reads the first node. Endpoints number the nodes, the clients, then these
   * readers.
   */
  readonly #firstReader: number;
  readonly #isSet: boolean;
  /** By instance and key. An instance that was down has no entry. */
  readonly #reads = new Map<string, Map<string, Read>>();

  constructor({ world: { nodes, workload }, model }: Scenario) {
    this.#instances = workload.servers ?? [];
    this.#nodes = nodes;
    this.#keys = workload.final?.keys ?? [];
    this.#firstReader = nodes.length + workload.clients;
    this.#isSet = model === "set";
  }

  event({ kind, node, key, data, id, time }: TraceEvent): void {
    if (kind !== "invoke" && kind !== "ok") return;
    const instance = this.#nodes[node - this.#firstReader];
    if (instance === undefined) return;

    const reads = getOrAdd(this.#reads, instance, () => new Map<string, Read>());
    if (kind === "invoke") return;

    // A read has its key in the event. A final transaction has none there, and one step: `["r", key, value]`.
    const [, name, value] = key === "" && Array.isArray(data) ? (data[0] ?? []) : ["r", key, data];
    const elements =
      this.#isSet && Array.isArray(value) ? value.map((element) => JSON.stringify(element)).sort() : undefined;
    reads.set(name, { text: elements ? `[${elements.join()}]` : JSON.stringify(value ?? null), event: id, time });
  }

  /** Whether every instance has returned every key. */
  get isComplete(): boolean {
    return this.#instances.every((instance) => this.#reads.get(instance)?.size === this.#keys.length);
  }

  #readsOf(key: string): (Read & { readonly instance: string })[] {
    return [...this.#reads].flatMap(([instance, reads]) =>
      reads.has(key) ? [{ ...(reads.get(key) as Read), instance }] : [],
    );
  }

  verdict(): Verdict {
    const operations = sumBy([...this.#reads.values()], (reads) => reads.size);
    const base = { consistency: "converged", model: "replicas", algorithm: "final reads", operations, explored: 0 };
    const differing = this.#keys.filter((key) => new Set(this.#readsOf(key).map(({ text }) => text)).size > 1);
    const [key] = differing;
    if (key === undefined) {
      const readers = [...this.#reads].filter(([, reads]) => reads.size > 0).length;
      const agreed = `the final reads of ${countOf(this.#keys.length, "key")} agreed on ${countOf(readers, "instance")}`;
      const detail = readers === 0 ? "no final read differed" : agreed;
      return {
        ...base,
        verdict: "pass",
        detail,
        evidence: { count: operations, noun: "final read", gap: this.#gap() },
      };
    }

    const reads = this.#readsOf(key);
    const { event, time } = reads.reduce((last, read) => (read.event > last.event ? read : last));
    const keys = `${differing.length} of ${countOf(this.#keys.length, "key")}`;
    const detail = `the final reads at ${formatInstant(time)} differed for ${keys}. For ${key}, ${differences(reads)}`;
    return { ...base, verdict: "fail", detail, failure: { key, symptom: "diverged", operations: [], event, time } };
  }

  /** Why a pass is weak evidence, if it is. */
  #gap(): string | undefined {
    const incomplete = [...this.#reads].filter(([, reads]) => reads.size < this.#keys.length).map(([name]) => name);
    const unread = this.#keys.filter((key) => this.#readsOf(key).length < this.#reads.size);
    const keys = unread.length > MAX_ELEMENTS ? `${unread[0]} and ${unread.length - 1} other keys` : listOf(unread);

    if (incomplete.length > 0) return `final reads from ${listOf(incomplete)} failed or timed out for ${keys}`;
    if (this.#reads.size === 1 && this.#instances.length > 1) return "the others were down, and may have diverged";
    const texts = this.#keys.flatMap((key) => this.#readsOf(key).map(({ text }) => text));
    return texts.length > 0 && texts.every((text) => text === "null" || text === "[]")
      ? "every key was empty"
      : undefined;
  }
}

/** Says what each instance returned. Long lists usually differ in a few elements, so only those are named. */
function differences(reads: readonly (Read & { readonly instance: string })[]): string {
  const texts = [...new Set(reads.map(({ text }) => text))];
  const lists = texts.map((text) =>
    text[0] === "[" ? (JSON.parse(text) as unknown[]).map((element) => JSON.stringify(element)) : [],
  );
  const isLong = texts.some((text) => text.length > MAX_VALUE_LENGTH);
  const clauses = texts.map((text, index) => {
    const names = reads.filter((read) => read.text === text).map(({ instance }) => instance);
    const elements = new Set(lists[index]);
    const missing = [...new Set(lists.flat())].filter((element) => !elements.has(element));

    const more = missing.length > MAX_ELEMENTS ? [`${missing.length - MAX_ELEMENTS} more`] : [];
    if (isLong && missing.length > 0) {
      return `${listOf(names)} ${byCount(names.length, "lacks", "lack")} ${listOf([...missing.slice(0, MAX_ELEMENTS), ...more])}`;
    }
    return `${listOf(names)} returned ${text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text}`;
  });
  return clauses.join("; ");
}
