/** What the replies to clients show: operations that were acknowledged twice, and writes on a partitioned node. */
import { hasEffect } from "../../faults/kinds.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { isClient, type Names } from "../names.ts";

export interface Reply {
  readonly event: number;
  readonly timeNs: number;
  readonly node: number;
  readonly attempt: number;
  isLost?: true;
}

/** The writes that a partitioned node acknowledged, of those that were invoked during the partition. */
export interface PartitionedWrites {
  readonly first: Omit<Reply, "attempt">;
  lastNs: number;
  count: number;
}

interface Write {
  readonly invocation: number;
  readonly replies: Reply[];
}

export class Replies {
  /** By operation, in order of time. Reads are left out. */
  readonly writes = new Map<number, Write>();
  /** By fault and node. */
  readonly partitioned = new Map<string, PartitionedWrites>();
  readonly #names: Names;
  /** The active partitions, by fault. */
  readonly #partitions = new Map<number, { readonly start: number; readonly nodes: readonly string[] }>();

  #delivery = { id: -1, sender: -1 };

  constructor(names: Names) {
    this.#names = names;
  }

  event(event: TraceEvent): void {
    const { id, kind, name, operation, fault, data } = event;
    if (kind === "invoke" && isWrite(event)) this.writes.set(operation, { invocation: id, replies: [] });
    else if (kind === "send" && isClient(event.peer, this.#names) && Object(data).type === "ok") this.#reply(event);
    else if (kind === "deliver") this.#delivery = { id, sender: event.peer };
    else if (kind === "ok" && event.cause === this.#delivery.id) this.#completion(event, this.#delivery.sender);
    else if (kind === "drop") {
      const reply = this.writes.get(operation)?.replies.find((one) => one.event === event.cause);
      if (reply !== undefined) reply.isLost = true;
    } else if (kind === "fault" && hasEffect(name, "partition"))
      this.#partitions.set(fault, { start: id, nodes: Object(data).nodes ?? [] });
    else if (kind === "faultEnd") this.#partitions.delete(fault);
  }

  #reply({ id, time, node, attempt, operation }: TraceEvent): void {
    this.writes.get(operation)?.replies.push({ event: id, timeNs: time, node, attempt });
  }

  /** A client that is a program has its own messages, so only the completion shows an acknowledgement. */
  #completion({ id, time, operation }: TraceEvent, node: number): void {
    const write = this.writes.get(operation);
    const reply = { event: id, timeNs: time, node };
    if (write === undefined) return;
    for (const [fault, { start, nodes }] of this.#partitions) {
      if (write.invocation < start || !nodes.includes(this.#names.nodes[node] ?? "")) continue;
      const known = this.partitioned.get(`${fault} ${node}`) ?? { first: reply, lastNs: time, count: 0 };
      this.partitioned.set(`${fault} ${node}`, { first: known.first, lastNs: time, count: known.count + 1 });
    }
  }
}

function isWrite({ name, data }: TraceEvent): boolean {
  if (name === "txn") return Array.isArray(data) && data.some((step) => Object(step)[0] !== "r");
  return name !== "read" && data !== null;
}
