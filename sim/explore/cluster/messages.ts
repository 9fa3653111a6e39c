/** Numbers the distinct messages. A state holds the numbers of those in flight. */
import type { Body, Envelope } from "../../runtime/body.ts";
import type { Setup } from "../setup.ts";
import type { Interner } from "../values/interner.ts";
import type { Fingerprints } from "./fingerprints.ts";

export interface Message extends Envelope {
  readonly type: "message";
  readonly id: number;
  readonly to: number;
  /** Identifies the sender and the receiver. */
  readonly link: number;
  readonly isOrdered: boolean;
  /** A redirect to a client. A retry may go to any node anyway, so it is never delivered. */
  readonly isIgnored: boolean;
  /** Its row in `Fingerprints.table`. */
  readonly hashes: number;
}

export class Messages {
  readonly byId: Message[] = [];
  readonly #setup: Setup;
  readonly #interner: Interner;
  readonly #fingerprints: Fingerprints;
  readonly #byValue = new Map<number, Message>();

  constructor(setup: Setup, interner: Interner, fingerprints: Fingerprints) {
    this.#setup = setup;
    this.#interner = interner;
    this.#fingerprints = fingerprints;
  }

  /** The one `Message` with these contents, which is created on first use. `from` and `to` are endpoint numbers. */
  of(from: number, to: number, name: string, sent: Body, operation: number, attempt: number): Message {
    const { topology, isOrdered, processes } = this.#setup;
    // Only requests and replies need their operation. On other messages it is a note for the trace.
    const contents =
      sent.type === "message"
        ? {
            body: { type: sent.type, message: sent.message, ...(sent.session && { session: sent.session }) },
            operation: -1,
            attempt: 0,
          }
        : { body: sent, operation, attempt };
    const value = this.#interner.idOf([topology.nameOf(from), topology.nameOf(to), name, contents]);
    const known = this.#byValue.get(value);
    if (known !== undefined) return known;
    const isOfClient = topology.isClient(from) || topology.isClient(to);
    const message: Message = {
      type: "message",
      id: this.byId.length,
      from,
      to,
      name,
      ...this.#interner.intern(contents),
      link: to * topology.names.length + from,
      isOrdered: from === to || (isOfClient ? isOrdered.clients : isOrdered.nodes),
      // Endpoints from `processes` on are clients without a program.
      isIgnored: to >= processes && sent.type === "reply" && sent.reply.type === "redirect",
      hashes: this.#fingerprints.ofState(value),
    };
    this.byId.push(message);
    this.#byValue.set(value, message);
    return message;
  }
}
