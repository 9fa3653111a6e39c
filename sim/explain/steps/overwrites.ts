/** Where a replica dropped an acknowledged write that a later read lacks, because a peer sent it another value. */
import type { Annotation, TraceEvent, TraceHeader, TraceSink } from "../../trace/event.ts";
import { endpointName, isClient } from "../names.ts";
import { formatValue, isSameValue } from "../value.ts";
import { mentionsOf } from "./calls.ts";
import type { Step } from "./step.ts";

const WRITES = new Set(["write", "add", "append"]);

interface Overwrite {
  readonly event: number;
  readonly timeNs: number;
  readonly node: number;
  readonly peer: number;
  readonly write: TraceEvent;
  readonly before: unknown;
  readonly after: unknown;
}

const contains = (stored: unknown, value: unknown): boolean =>
  isSameValue(stored, value) || (Array.isArray(stored) && stored.some((one) => isSameValue(one, value)));

/** Follows the keys of a counterexample in the fields that the protocol declares as `drawn.replicas`. */
export class Overwrites implements TraceSink {
  readonly #header: TraceHeader;
  readonly #fields: readonly unknown[];
  readonly #valueField: unknown;
  readonly #writes: readonly TraceEvent[];
  readonly #reads: readonly TraceEvent[];
  /** By node, field and key. */
  readonly #stored = new Map<string, unknown>();
  readonly #overwrites: Overwrite[] = [];
  #found: Overwrite | undefined;
  #delivery: { readonly event: number; readonly timeNs: number; readonly peer: number } | undefined;

  /** `invocations`: those of the counterexample. */
  constructor(header: TraceHeader, invocations: readonly TraceEvent[]) {
    const { field = [], value } = Object(header.drawn?.["replicas"]);
    this.#header = header;
    this.#fields = [field].flat();
    this.#valueField = value;
    this.#writes = invocations.filter(({ name }) => WRITES.has(name));
    this.#reads = invocations.filter(({ name }) => name === "read");
  }

  event({ id, kind, time, peer, operation, key, data }: TraceEvent): void {
    if (kind === "deliver" && !isClient(peer, this.#header)) this.#delivery = { event: id, timeNs: time, peer };
    if (kind !== "ok" || !this.#reads.some((read) => read.operation === operation)) return;
    // Any register is overwritten in time. That explains a read only if the read returns the new value.
    const explains = ({ write, after }: Overwrite): boolean =>
      write.key === key && !contains(data, write.data) && (write.name !== "write" || isSameValue(after, data));
    this.#found = this.#overwrites.findLast(explains) ?? this.#found;
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "change" || this.#writes.length === 0) return;
    const { event, node, change } = annotation;
    for (const [field, one] of Object.entries(change)) {
      if (!this.#fields.includes(field) || one.type === "log" || one.type === "array") continue;
      const entries = Object(one.type === "record" ? one.set : one.value);
      for (const key of new Set(this.#writes.map((write) => write.key)))
        if (Object.hasOwn(entries, key)) this.#store(event, node, field, key, entries[key]);
    }
  }

  steps(): Step[] {
    if (this.#found === undefined) return [];
    const { event, timeNs, node, peer, write, before, after } = this.#found;
    const [replica, source, client] = [node, peer, write.node].map((one) => endpointName(one, this.#header));
    const change = `${write.key} = ${formatValue(before, 40)} with ${formatValue(after, 40)}`;
    const lost = `${client}'s ${write.name} of ${formatValue(write.data, 40)}`;
    const text = `${replica} overwrites ${change} from ${source}, which discards ${lost}`;
    return [{ event, timeNs, kind: "event", text, mentions: mentionsOf(write) }];
  }

  #store(event: number, node: number, field: string, key: string, entry: unknown): void {
    const place = `${node} ${field} ${key}`;
    const before = this.#stored.get(place);
    const after = typeof this.#valueField === "string" ? Object(entry)[this.#valueField] : entry;
    this.#stored.set(place, after);
    if (this.#delivery?.event !== event || before === undefined || after === undefined) return;
    for (const write of this.#writes)
      if (write.key === key && contains(before, write.data) && !contains(after, write.data))
        this.#overwrites.push({ ...this.#delivery, node, write, before, after });
  }
}
