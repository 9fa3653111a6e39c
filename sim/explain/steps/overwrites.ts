/**
 * Explains a read that lacks an acknowledged write, if a replica dropped that write because a peer sent it another
 * value: "n2 overwrites k1 = 1 with 2 from n3, which discards c1's write of 1". Only the writes and reads of a
 * counterexample are considered.
 */
import type { Annotation, TraceEvent, TraceHeader, TraceSink } from "../../trace/event.ts";
import { endpointName, isClient } from "../names.ts";
import { formatValue, isSameValue } from "../value.ts";
import { mentionsOf } from "./calls.ts";
import type { Step } from "./step.ts";

const WRITES = new Set(["write", "add", "append"]);

/** A message from `peer` changed a key on `node` from `before`, which contains the write, to `after`, which does not. */
interface Overwrite {
  readonly event: number;
  readonly timeNs: number;
  readonly node: number;
  readonly peer: number;
  readonly write: TraceEvent;
  readonly before: unknown;
  readonly after: unknown;
}

/** Whether a stored value is this value, or a collection with it. */
const contains = (stored: unknown, value: unknown): boolean =>
  isSameValue(stored, value) || (Array.isArray(stored) && stored.some((element) => isSameValue(element, value)));

/**
 * Pass it the whole trace, and then call `steps`. It watches the state fields that hold the replicas' data, which
 * the protocol names in `drawn.replicas` (its declaration for figures). An annotation reports a change of a node's
 * state.
 */
export class Overwrites implements TraceSink {
  readonly #header: TraceHeader;
  readonly #fields: readonly unknown[];
  /** If the protocol stores a record for each key: the field of that record that has the value. */
  readonly #valueField: unknown;
  readonly #writes: readonly TraceEvent[];
  readonly #reads: readonly TraceEvent[];
  /** By node, field and key. */
  readonly #stored = new Map<string, unknown>();
  readonly #overwrites: Overwrite[] = [];
  /** The overwrite that explains a read. */
  #found: Overwrite | undefined;
  /** The latest delivery of a message from another node. */
  #delivery: { readonly event: number; readonly timeNs: number; readonly peer: number } | undefined;

  /** `invocations` are the `invoke` events of the counterexample's operations. */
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

    const explains = ({ write, after }: Overwrite): boolean => {
      if (write.key !== key || contains(data, write.data)) return false;
      // Every write to a register is overwritten sooner or later, so that counts only if the read returns the new
      // value.
      return write.name !== "write" || isSameValue(after, data);
    };
    this.#found = this.#overwrites.findLast(explains) ?? this.#found;
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "change" || this.#writes.length === 0) return;
    const { event, node, change } = annotation;
    for (const [field, fieldChange] of Object.entries(change)) {
      if (!this.#fields.includes(field) || fieldChange.type === "log" || fieldChange.type === "array") continue;
      // A "record" change lists the keys that it `set`. Otherwise the field was replaced by `value`.
      const entries = Object(fieldChange.type === "record" ? fieldChange.set : fieldChange.value);
      for (const key of new Set(this.#writes.map((write) => write.key))) {
        if (Object.hasOwn(entries, key)) this.#store(event, node, field, key, entries[key]);
      }
    }
  }

  steps(): Step[] {
    if (this.#found === undefined) return [];
    const { event, timeNs, node, peer, write, before, after } = this.#found;
    const [replica, source, client] = [node, peer, write.node].map((endpoint) => endpointName(endpoint, this.#header));
    const change = `${write.key} = ${formatValue(before, 40)} with ${formatValue(after, 40)}`;
    const lostWrite = `${client}'s ${write.name} of ${formatValue(write.data, 40)}`;
    const text = `${replica} overwrites ${change} from ${source}, which discards ${lostWrite}`;
    return [{ event, timeNs, kind: "event", text, mentions: mentionsOf(write) }];
  }

  /** Records a key's new value, and the writes that it drops if a peer's message caused the change. */
  #store(event: number, node: number, field: string, key: string, entry: unknown): void {
    const slot = `${node} ${field} ${key}`;
    const before = this.#stored.get(slot);
    const after = typeof this.#valueField === "string" ? Object(entry)[this.#valueField] : entry;
    this.#stored.set(slot, after);

    const isByPeer = this.#delivery?.event === event;
    if (!isByPeer || before === undefined || after === undefined) return;
    for (const write of this.#writes) {
      const isDropped = write.key === key && contains(before, write.data) && !contains(after, write.data);
      if (isDropped) this.#overwrites.push({ ...this.#delivery!, node, write, before, after });
    }
  }
}
