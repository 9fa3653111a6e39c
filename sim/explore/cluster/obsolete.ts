/** Memoises the protocol's `explore.isObsolete`, by message and by the states of its sender and receiver. */
import type { Explorable } from "../../protocol.ts";
import { declared } from "../refusal.ts";
import type { Message } from "./messages.ts";
import type { Local } from "./processes.ts";

type Predicate = NonNullable<Explorable["isObsolete"]>;

export class ObsoleteMessages {
  readonly #isObsolete: Predicate;
  readonly #known: Map<number, Map<number, boolean>>[] = [];

  constructor(isObsolete: Predicate) {
    this.#isObsolete = isObsolete;
  }

  has({ id, name, body, isOrdered }: Message, sender: Local, receiver: Local): boolean {
    // A message of a part has the part's name before its type.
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
