/**
 * Checks the session guarantees, such as monotonic reads, for one set, list or multi-value register. A *put* is any
 * update that inserts an element.
 *
 * The history does not say which updates a read saw, so that is inferred wherever only one update explains the result.
 * If only one operation adds 3, a read that returns 3 saw it. If a read must reflect that add but lacks 3, and only
 * one operation removes 3, the read saw that removal. Later reads must then reflect it too, as the guarantee requires.
 *
 * - An *obligation* is a fact that a read must reflect: an update is `visible`, or a put was `removed`.
 *   `Obligations.on(read)` lists them, and `onSeen` records what a read saw and returns those that it inherits.
 * - *Siblings* are the concurrent values of a multi-value register.
 * - An update with `timesReceived > 1` was retried or duplicated, so it may have been applied again at any time.
 */
import type { Operation } from "../history.ts";
import type { Elements } from "./elements.ts";
import { proofOfRemoval } from "./final-value.ts";
import type { CanSee, Obligation, Obligations, ReadChecker, WrongRead } from "./obligations.ts";
import { inSession, timesReceived } from "./visibility.ts";

export class ElementReads implements ReadChecker {
  readonly #elements: Elements;
  readonly #obligations: Obligations;
  readonly #canSee: CanSee;

  constructor(elements: Elements, obligations: Obligations, canSee: CanSee) {
    this.#elements = elements;
    this.#obligations = obligations;
    this.#canSee = canSee;
  }

  /** The first problem with a read, or undefined. Call it for each read, in the order of their completions. */
  check(read: Operation): WrongRead | undefined {
    return this.#explainPresent(read) ?? this.#explainAbsent(read) ?? this.#resurrected(read) ?? this.#tooShort(read);
  }

  /** The puts of an element that the read can have seen. */
  #sourcesOf(element: string, read: Operation): Operation[] {
    return this.#elements.putsOf(element).filter((put) => this.#canSee(read, put));
  }

  /** Every element that the read returned needs a put, and in a list it must follow what that put depends on. */
  #explainPresent(read: Operation): WrongRead | undefined {
    const elements = this.#elements;
    for (const element of elements.foundBy(read).keys()) {
      if (elements.initial.has(element)) continue;
      const [put, alternative] = this.#sourcesOf(element, read);
      if (put === undefined) return { problem: `with ${elements.shown(element)}, which had not been added` };

      // With two possible puts, it is unknown which one the read saw.
      const inherited = alternative === undefined ? this.#obligations.onSeen(read, { type: "visible", of: put }) : [];
      const obligation = inherited.find(({ of }) => this.#isListedAfter(of, put, read));
      if (obligation === undefined) continue;
      const earlier = elements.shown(elements.putBy(obligation.of)!);
      return { problem: `with ${elements.shown(element)} before ${earlier}`, obligation };
    }
    return undefined;
  }

  /** Whether the read lists the element of `earlier` after that of `later`. False if several puts can explain it. */
  #isListedAfter(earlier: Operation, later: Operation, read: Operation): boolean {
    const elements = this.#elements;
    if (elements.kind !== "list" || earlier.key !== read.key || timesReceived(earlier) > 1) return false;
    const element = elements.putBy(earlier)!;
    const found = elements.foundBy(read);
    if (elements.putsOf(element).length !== 1) return false;
    return (found.get(element) ?? -1) > found.get(elements.putBy(later)!)!;
  }

  /** If the read lacks an initial element, or one whose put it must reflect, some removal must explain that. */
  #explainAbsent(read: Operation): WrongRead | undefined {
    const elements = this.#elements;
    for (const element of elements.initial) {
      if (!elements.lacks(read, element)) continue;
      const mayBeRemoved = elements.removersOf(element).some((remover) => this.#canSee(read, remover));
      if (!mayBeRemoved) {
        return { problem: `without ${elements.shown(element)}, which was there initially` };
      }
    }

    // The loop also visits the obligations that it appends.
    const pending = this.#obligations.on(read);
    for (const obligation of pending) {
      const put = obligation.of;
      const element = put.key === read.key ? elements.putBy(put) : undefined;
      if (element === undefined || !elements.lacks(read, element)) continue;

      const [remover, alternative] = elements
        .removersOf(element)
        .filter((candidate) => this.#canRemove(candidate, put, read));
      // A write that replaces a sibling leaves its own value, so only a delete can leave the register empty.
      const isEmptied =
        elements.kind === "siblings" &&
        elements.foundBy(read).size === 0 &&
        !elements.updates.some((update) => update.f === "delete" && this.#canSee(read, update));
      if (remover === undefined || isEmptied) return { problem: `without ${elements.shown(element)}`, obligation };

      // The read saw that the put was removed. If only one update can have done that, the read saw that update too.
      if (timesReceived(put) === 1) this.#obligations.onSeen(read, { type: "removed", of: put });
      if (alternative !== undefined) continue;
      for (const inherited of this.#obligations.onSeen(read, { type: "visible", of: remover })) pending.push(inherited);
    }
    return undefined;
  }

  /**
   * Whether `remover` can explain why the read lacks the element of `put`. A removal cannot undo a later put of its own
   * session, unless it was duplicated, or the set is two-phase, where a removal is permanent.
   */
  #canRemove(remover: Operation, put: Operation, read: Operation): boolean {
    if (remover === put || !this.#canSee(read, remover)) return false;
    return this.#elements.kind === "two-phase set" || timesReceived(remover) > 1 || !inSession(remover, put);
  }

  /** Finds an element that the read returned, although it must reflect the element's removal. */
  #resurrected(read: Operation): WrongRead | undefined {
    const elements = this.#elements;
    const mustReflect = { visible: new Map<Operation, Obligation>(), removed: new Map<Operation, Obligation>() };
    for (const obligation of this.#obligations.on(read)) {
      if (obligation.type !== "sum") mustReflect[obligation.type].set(obligation.of, obligation);
    }

    for (const element of elements.foundBy(read).keys()) {
      const puts = this.#sourcesOf(element, read);
      if (puts.some((put) => timesReceived(put) > 1)) continue;

      const unremovedPuts = puts.filter((put) => !mustReflect.removed.has(put));
      const removers = elements
        .removersOf(element)
        .filter((update) => mustReflect.visible.has(update) || this.#shows(read, update));
      const remover = proofOfRemoval(elements, element, removers, unremovedPuts)?.at(-1);
      if (remover !== undefined && !mustReflect.visible.has(remover)) {
        return { problem: `with ${elements.shown(element)} beside the value that replaced it` };
      }

      let obligation: Obligation | undefined;
      if (remover !== undefined) obligation = mustReflect.visible.get(remover);
      else if (unremovedPuts.length === 0) obligation = mustReflect.removed.get(puts[0]!);
      if (obligation !== undefined) return { problem: `with ${elements.shown(element)}`, obligation };
    }
    return undefined;
  }

  /** Whether the read returned an element that only this update can have put. */
  #shows(read: Operation, update: Operation): boolean {
    const element = this.#elements.putBy(update);
    if (element === undefined || timesReceived(update) > 1 || this.#elements.initial.has(element)) return false;
    return this.#elements.foundBy(read).has(element) && this.#elements.putsOf(element).length === 1;
  }

  /**
   * A list must be at least as long as the number of updates that the read must reflect. The length is known from a
   * read of the whole list, or from `length`. A read of index 5 that finds nothing shows that it is at most 5.
   */
  #tooShort(read: Operation): WrongRead | undefined {
    if (this.#elements.kind !== "list") return undefined;
    const { f, input, output } = read;
    let length = Infinity;
    if (this.#elements.isWhole(read)) length = (output as unknown[]).length;
    else if (f === "length") length = Number(output);
    else if (output === null) length = Number(input);

    // With more obligations than entries, this is the first that has no entry.
    const obligation = this.#obligations.on(read)[length];
    return obligation && { problem: "so an entry is missing", obligation };
  }
}
