import { increment } from "../../data/maps.ts";
import { SOMETIMES, type Annotation, type TraceEvent, type TraceSink } from "../../trace/event.ts";
import { namedKeys } from "./covered.ts";
import { faults } from "../../world/faults/index.ts";

/** Before the protocol has said anything. */
const BEGINNING = "start";

/**
 * What one run came by, each thing a line of text:
 *
 * - `emit election.won`, the protocol's moments, and `sometimes entry.cut`, what it marks as good or rare;
 * - `message RequestVote`, `timer election`, `request read`, the handlers that ran, and `rule mayCommit`, the rules;
 * - `fault crash @ election.won`, a kind of fault under way in a phase. A protocol's phase is the moment that it came by
 *   last: after `election.started` nobody leads, after `election.won` somebody does who has committed nothing yet;
 * - `reached availability < 50%`, what the scenario's `sometimes` names (known only at the end, by `run-job.ts`).
 */
export class Coverage implements TraceSink {
  readonly takesAnnotations = "lines";
  readonly #nodes: number;
  /** Endpoints below it send messages. */
  readonly #senders: number;
  readonly #faults = new Map<string, number>();
  readonly #moments = new Set<string>();
  readonly #marks = new Set<string>();
  readonly #messages = new Set<string>();
  readonly #requests = new Set<string>();
  readonly #timers = new Set<string>();
  readonly #rules = new Set<string>();
  readonly #troubles = new Set<string>();
  /** How often a mutant's mistake has acted. */
  acted = 0;
  /** The kinds of the faults under way, by their numbers. */
  readonly #under = new Map<number, string>();
  #phase = BEGINNING;

  /** Endpoints from the number of nodes on are clients. `hasPrograms`: they send messages, and no requests. */
  constructor(nodes: number, hasPrograms = false) {
    this.#nodes = nodes;
    this.#senders = hasPrograms ? Infinity : nodes;
  }

  /** A rule was called. */
  call(rule: string): void {
    this.#rules.add(rule);
  }

  /** A mutant decided otherwise than the right rule. */
  act(): void {
    this.acted += 1;
  }

  event(event: TraceEvent): void {
    switch (event.kind) {
      case "deliver":
        // Of most deliveries nothing is new: a name is looked up, and no text is made.
        if (event.node < this.#nodes) (event.peer < this.#senders ? this.#messages : this.#requests).add(event.name);
        return;
      case "timer":
        this.#timers.add(event.name);
        return;
      case "emit":
        return this.#enter(event.name);
      case "fault":
        return this.#begin(event);
      case "faultEnd":
        this.#under.delete(event.fault);
    }
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "log" || annotation.level !== SOMETIMES) return;
    this.#marks.add(annotation.text);
  }

  #enter(phase: string): void {
    this.#moments.add(phase);
    if (phase === this.#phase) return;
    this.#phase = phase;
    for (const kind of this.#under.values()) this.#troubles.add(`${kind} @ ${phase}`);
  }

  #begin({ name, fault, data }: TraceEvent): void {
    if ((data as { readonly did?: boolean } | null)?.did === false) return;
    increment(this.#faults, name);
    this.#troubles.add(`${name} @ ${this.#phase}`);
    if (faults[name]?.instant !== true) this.#under.set(fault, name);
  }

  /** How often each kind of fault struck somebody. */
  get faults(): { [kind: string]: number } {
    return Object.fromEntries([...this.#faults].sort());
  }

  get covered(): string[] {
    return [
      ...namedKeys("emit", this.#moments), ...namedKeys("sometimes", this.#marks), ...namedKeys("message", this.#messages), ...namedKeys("request", this.#requests),
      ...namedKeys("timer", this.#timers), ...namedKeys("rule", this.#rules), ...namedKeys("fault", this.#troubles),
    ].sort();
  }
}
