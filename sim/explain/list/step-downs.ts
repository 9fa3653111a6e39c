/**
 * Finds why the newest leader stepped down: the message or the timer that its handler had as input. For example,
 * ", because n2 has a higher term (4)". The caller passes it each handler's `input`, state `change`s and `event`s.
 */
import { leaderChangeOf } from "../../record/leaders.ts";
import type { Change, TraceEvent } from "../../trace/event.ts";
import { endpointName, termName, type Names } from "../names.ts";

export class StepDowns {
  readonly #names: Names;
  /** Whether a clause may name the timer that fired. */
  readonly #namesTimers: boolean;
  #leader = "";
  /** The input of the current handler. A timer has no sender. */
  #input = -1;
  #name = "";
  /** Negative for a timer. */
  #sender = -1;
  /** The term that this handler adopted. */
  #term: unknown;

  constructor(names: Names, namesTimers: boolean) {
    this.#names = names;
    this.#namesTimers = namesTimers;
  }

  /** A delivery or a timer. */
  input({ id, name, peer }: TraceEvent): void {
    this.#input = id;
    this.#name = name;
    this.#sender = peer;
    this.#term = undefined;
  }

  /**
   * If the newest leader steps down in this event: a clause with the cause, or "" if that is not known. Undefined for
   * any other event, including the step-down of a leader that has been replaced already.
   */
  event(event: TraceEvent): string | undefined {
    const { name } = event;
    const change = leaderChangeOf(event, this.#names.nodes);
    if (change?.group === "") this.#leader = change.leader;
    if (name !== "leader.stepped-down" && name !== "primary.stepped-down") return undefined;
    if (this.#names.nodes[event.node] !== this.#leader) return undefined;

    if (event.cause !== this.#input) return "";
    if (this.#sender < 0) {
      // The runtime's own timers, such as that of a signal, have their names in parentheses.
      const isProtocolTimer = this.#name[0] !== "(";
      return this.#namesTimers && isProtocolTimer ? ` when its ${this.#name} timer fires` : "";
    }

    const sender = endpointName(this.#sender, this.#names);
    if (typeof this.#term !== "number") return ` on ${this.#name} from ${sender}`;
    return `, because ${sender} has a higher ${termName(this.#names)} (${this.#term})`;
  }

  /** Notes a term that the current handler sets. */
  change(event: number, { currentTerm, term = currentTerm }: Change): void {
    if (event === this.#input && term?.type === "set") this.#term = term.value;
  }
}
