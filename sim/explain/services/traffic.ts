/** A trace's conversations, event by event. */
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { Conversations, type Seen, type Sent, type Transmission } from "../../wire/conversations.ts";
import { isSegment } from "../../wire/segments.ts";
import { endpointName, type Names } from "../names.ts";

/** `api` for `api-2`. */
export const serviceOf = (node: number, names: Names): string => endpointName(node, names).replace(/-\d+$/, "");

export class Traffic implements TraceSink {
  readonly conversations: Conversations<number>;
  /** What the last event sent. */
  sent: Sent<number> | undefined;
  /** What its receiver can read because of the last event. */
  readable: readonly Transmission<number>[] = [];
  /** What these send each other is replication and monitoring, which is not decoded. */
  readonly servers = new Set<number>();
  readonly #inFlight = new Map<number, Seen<number>>();

  /** `firstClient` leaves out the connections that machines with lower numbers open. */
  constructor(names: Names, firstClient = 0) {
    this.conversations = new Conversations(
      (node) => serviceOf(node, names),
      (client, server) => client >= firstClient && !(this.servers.has(client) && this.servers.has(server)),
    );
  }

  event({ kind, name, id, time, node, peer, data, message, of, incarnation }: TraceEvent): void {
    [this.sent, this.readable] = [undefined, []];
    if (kind === "emit" && name === "server.started") this.servers.add(node);
    if (kind === "send" && isSegment(data)) {
      const seen = { type: name, from: node, to: peer, segment: data };
      this.sent = this.conversations.onSend({ ...seen, incarnation }, { event: id, timeNs: time });
      if (this.sent !== undefined) this.#inFlight.set(message, seen);
    }
    const seen = this.#inFlight.get(kind === "duplicate" ? of : message);
    if (seen === undefined) return;
    if (kind === "duplicate") this.#inFlight.set(message, seen);
    if (kind === "deliver") this.readable = this.conversations.onDeliver({ ...seen, incarnation });
    if (kind === "deliver" || kind === "drop") this.#inFlight.delete(message);
  }
}
