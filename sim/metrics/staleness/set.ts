/**
 * Measures how stale the reads of one set are. A set is treated as one register for each element: `add` writes true to
 * it, and `remove` writes null. A read's lag counts the updates that it missed in all elements, and has the age of the
 * oldest. So a read of {a} after `add b` and `remove a` were acknowledged is two versions behind.
 *
 * Elements are identified by `identityOf`.
 */
import type { TraceEvent } from "../../trace/event.ts";
import type { Invocation } from "../metric.ts";
import { FRESH, identityOf, type KeyHistory, type Lag } from "./history.ts";
import { RegisterHistory } from "./register.ts";

/** The two values of an element's register. */
const PRESENT = true;
const ABSENT = null;

const presenceAfter = (update: string) => (update === "add" ? PRESENT : ABSENT);

export class SetHistory implements KeyHistory {
  /**
   * By element: the acknowledgement of the first remove that a read can have missed, where earlier removes may have had
   * no effect. Only `AddWinsHistory` sets it.
   */
  firstRemoves = new Map<unknown, Pick<TraceEvent, "id" | "time">>();
  #registers = new Map<unknown, RegisterHistory>();
  /** The elements whose last acknowledged update is an `add`. */
  #expected = new Set<unknown>();

  begin(name: string, argument: unknown): unknown {
    const element = identityOf(argument);
    if (!this.#registers.has(element)) this.#registers.set(element, new RegisterHistory());
    this.#registers.get(element)!.begin("write", presenceAfter(name));
    return element;
  }

  end(element: unknown, event: TraceEvent, invocation: Invocation): void {
    this.#registers.get(element)!.end(presenceAfter(event.name), event, invocation);
    if (event.kind !== "ok") return;

    if (event.name === "add") this.#expected.add(element);
    else this.#expected.delete(element);
  }

  lagOf(result: unknown, read: Invocation): Lag | undefined {
    const returned = elementsOf(result);
    return returned && this.lagOfElements(returned, read);
  }

  /** `excused`: the elements that a read may return although they were removed. */
  lagOfElements(returned: ReadonlySet<unknown>, read: Invocation, excused?: ReadonlyMap<unknown, unknown>): Lag {
    // A read is fresh in every element about which it agrees with `#expected`.
    let total = FRESH;
    for (const element of returned) {
      const isUnexpected = !this.#expected.has(element) && !excused?.has(element);
      if (isUnexpected) total = addLags(total, this.#lagOfUnexpected(element, read));
    }
    for (const element of this.#expected) {
      if (!returned.has(element)) total = addLags(total, this.#lagOfMissing(element, read));
    }
    return total;
  }

  #lagOfMissing(element: unknown, read: Invocation): Lag {
    return this.#registers.get(element)?.lagOf(ABSENT, read) ?? FRESH;
  }

  #lagOfUnexpected(element: unknown, read: Invocation): Lag {
    const lag = this.#registers.get(element)?.lagOf(PRESENT, read) ?? FRESH;
    const firstRemove = this.firstRemoves.get(element);
    if (lag.versions === 0 || firstRemove === undefined) return lag;

    const readBeganFirst = read.event < firstRemove.id;
    if (readBeganFirst) return FRESH;
    return { versions: 1, ns: read.timeNs - firstRemove.time, missedAck: firstRemove.id };
  }
}

/**
 * In an add-wins set, a remove that has not seen the add leaves the element in the set. So a read that returns a
 * removed element is stale only if the remove is known to have seen it. That is so if
 *
 * - the remove's node had added or returned the element, or
 * - a node that had the element later returns the set without it.
 */
export class AddWinsHistory implements KeyHistory {
  /** Whether a read returned a removed element, and may have been stale for that. */
  mayHideStaleRead = false;
  #set = new SetHistory();
  /** By element: the node that last added it. */
  #lastAdders = new Map<unknown, number>();
  /** By node: the elements that it last returned. */
  #lastReturned = new Map<number, ReadonlySet<unknown>>();
  /** By removed element whose add may have won: the nodes that are known to have had it. */
  #mayHaveWon = new Map<unknown, readonly number[]>();

  begin(name: string, argument: unknown): unknown {
    return this.#set.begin(name, argument);
  }

  end(element: unknown, event: TraceEvent, invocation: Invocation, node: number): void {
    this.#set.end(element, event, invocation);
    if (event.kind !== "ok") return;

    if (event.name === "add") this.#onAdded(element, node);
    else this.#onRemoved(element, event, node);
  }

  #onAdded(element: unknown, node: number): void {
    this.#lastAdders.set(element, node);
    this.#set.firstRemoves.delete(element);
    this.#mayHaveWon.delete(element);
  }

  #onRemoved(element: unknown, ack: TraceEvent, node: number): void {
    // The previous remove may have had no effect, so a read's lag counts from this one.
    if (this.#mayHaveWon.has(element)) this.#set.firstRemoves.set(element, { id: ack.id, time: ack.time });

    const adder = this.#lastAdders.get(element);
    const sawElement = adder === node || this.#lastReturned.get(node)?.has(element) === true;
    if (sawElement) this.#mayHaveWon.delete(element);
    else this.#mayHaveWon.set(element, [adder ?? node]);
  }

  lagOf(result: unknown, read: Invocation, node: number): Lag | undefined {
    const returned = elementsOf(result);
    if (returned === undefined) return undefined;

    for (const [element, holders] of this.#mayHaveWon) {
      const hadElement = holders.includes(node);
      if (returned.has(element)) {
        this.mayHideStaleRead = true;
        if (!hadElement) this.#mayHaveWon.set(element, [...holders, node]);
      } else if (hadElement) {
        // This node has dropped the element, so the remove did see the add.
        this.#mayHaveWon.delete(element);
      }
    }

    this.#lastReturned.set(node, returned);
    return this.#set.lagOfElements(returned, read, this.#mayHaveWon);
  }
}

/** The elements of a read's result. Null is the empty set, and anything else but a list gives undefined. */
function elementsOf(result: unknown): Set<unknown> | undefined {
  const list = result ?? [];
  return Array.isArray(list) ? new Set(list.map(identityOf)) : undefined;
}

/** Adds up the missed versions, and keeps the older age. */
function addLags(total: Lag, lag: Lag): Lag {
  if (lag.versions === 0) return total;
  const oldest = total.versions === 0 || lag.ns > total.ns ? lag : total;
  return { ...oldest, versions: total.versions + lag.versions };
}
