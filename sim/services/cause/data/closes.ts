/** Records when the client of each connection closed it, or learned that it was closed. */
import { momentOf, type Moment } from "../../../explain/data/exchange.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import { isSegment } from "../../../wire/segments.ts";

export type ConnectionEnd = Moment & { readonly isByServer: boolean };

export class Closes {
  readonly byConnection = new Map<number, ConnectionEnd>();
  /** By connection: the node that opened it. */
  readonly #clients = new Map<number, number>();
  /** By message, for each FIN or RST that a server has sent: its connection. The client learns of it on delivery. */
  readonly #inFlight = new Map<number, number>();

  event(event: TraceEvent): void {
    const { kind, name, node, data, message } = event;
    if (kind === "deliver") this.#close(this.#inFlight.get(message), event, true);
    if (kind !== "send" || !isSegment(data)) return;

    if (name === "SYN") this.#clients.set(data.id, node);
    if (name !== "FIN" && name !== "RST") return;
    if (this.#clients.get(data.id) === node) this.#close(data.id, event, false);
    else this.#inFlight.set(message, data.id);
  }

  #close(connection: number | undefined, event: TraceEvent, isByServer: boolean): void {
    if (connection !== undefined && !this.byConnection.has(connection)) {
      this.byConnection.set(connection, { ...momentOf(event), isByServer });
    }
  }
}
