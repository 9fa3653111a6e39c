/**
 * Memoises the protocol's `explore.isObsolete`, which says that a message in flight can no longer have any effect.
 * The search removes such messages, which merges states. A `Local` is one state of one node.
 */
import type { Explorable } from "../../protocol.ts";
import { declared } from "../refusal.ts";
import type { Message } from "./messages.ts";
import type { Local } from "./processes.ts";

type Predicate = NonNullable<Explorable["isObsolete"]>;

export class ObsoleteMessages {
  readonly #isObsolete: Predicate;
  /** By the id of the message, then of the sender's state, then of the receiver's. */
  readonly #known: Map<number, Map<number, boolean>>[] = [];

  constructor(isObsolete: Predicate) {
    this.#isObsolete = isObsolete;
  }

  /** Whether the message is obsolete, given these states of its sender and its receiver. */
  has({ id, name, body, isOrdered }: Message, sender: Local, receiver: Local): boolean {
    // Never obsolete: a request or reply, a part's message (its name has the part's before its type), a message on
    // an ordered link, and one to a node that has not booted.
    if (body.type !== "message" || name !== body.message.type || isOrdered || receiver.state.incarnation === 0) {
      return false;
    }

    const bySender = (this.#known[id] ??= new Map());
    let byReceiver = bySender.get(sender.id);
    if (byReceiver === undefined) {
      byReceiver = new Map();
      bySender.set(sender.id, byReceiver);
    }
    let known = byReceiver.get(receiver.id);
    if (known === undefined) {
      known = this.#ask(body.message, sender, receiver);
      byReceiver.set(receiver.id, known);
    }
    return known;
  }

  #ask(message: unknown, sender: Local, receiver: Local): boolean {
    return declared(
      "explore.isObsolete",
      () => this.#isObsolete(message, sender.state.fields, receiver.state.fields) === true,
    );
  }
}
