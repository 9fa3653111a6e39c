/** A set is one register for each element: `add` writes it, and `remove` deletes it. */
import type { TraceEvent } from "../../trace/event.ts";
import type { Invocation } from "../metric.ts";
import { FRESH, identityOf, type KeyHistory, type Lag } from "./history.ts";
import { RegisterHistory } from "./register.ts";

export class SetHistory implements KeyHistory {
  #elements = new Map<unknown, RegisterHistory>();
  /** The elements whose last acknowledged update is an `add`. A read that agrees about an element is fresh in it. */
  #added = new Set<unknown>();

  begin(name: string, argument: unknown): unknown {
    const element = identityOf(argument);
    if (!this.#elements.has(element)) this.#elements.set(element, new RegisterHistory());
    this.#elements.get(element)!.begin("write", presenceAfter(name));
    return element;
  }

  end(element: unknown, event: TraceEvent, invocation: Invocation): void {
    this.#elements.get(element)!.end(presenceAfter(event.name), event, invocation);
    if (event.kind !== "ok") return;
    if (event.name === "add") this.#added.add(element);
    else this.#added.delete(element);
  }

  lagOf(result: unknown, read: Invocation): Lag | undefined {
    const list = result ?? [];
    if (!Array.isArray(list)) return undefined;
    const returned = new Set(list.map(identityOf));
    const total = { ...FRESH };
    const count = (element: unknown, presence: true | null): void => {
      const { versions, ns } = this.#elements.get(element)?.lagOf(presence, read) ?? FRESH;
      total.versions += versions;
      total.ns = Math.max(total.ns, ns);
    };
    for (const element of returned) if (!this.#added.has(element)) count(element, true);
    for (const element of this.#added) if (!returned.has(element)) count(element, null);
    return total;
  }

  copy(): SetHistory {
    const copy = new SetHistory();
    copy.#elements = new Map(Array.from(this.#elements, ([element, history]) => [element, history.copy()]));
    copy.#added = new Set(this.#added);
    return copy;
  }
}

const presenceAfter = (name: string): true | null => (name === "add" ? true : null);
