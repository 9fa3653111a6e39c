/** What the reports, the generators, the shrinker and the replay need to know about a kind of fault. */

/** The parts of a fault's one-line description, already formatted. */
export interface FaultWords {
  /** The affected nodes: `n1 and n2`. */
  readonly nodes: string;
  readonly isOne: boolean;
  readonly parameter: (name: string, otherwise?: string) => string;
}

/** `clock`: the time of day, which timers do not use. `signal`: a handler for SIGTERM. */
export type Resource = "message" | "disk" | "clock" | "signal";

export interface FaultRecord {
  /** Its name in a sentence: "the `packet loss` on n1 ends". */
  readonly noun: string;
  /** Describes its start. "detailed" kinds have a longer description in `sim/explain`. */
  readonly phrase: ((words: FaultWords) => string) | "detailed";
  readonly effect:
    | "partition" // Removes links.
    | "delay" // Loses nothing, but makes messages, handlers or syncs late.
    | "messages" // Drops, duplicates or corrupts messages.
    | "shutdown" // Stops processes, which boot again when the fault ends.
    | "worker" // Ends one process of an instance, which keeps running.
    | "freeze" // Suspends processes, which keep their memory.
    | "clock"
    | "diskFailure" // Fails or loses writes while it lasts.
    | "diskDamage" // Changes stored data at once. A node that detects it may halt permanently.
    | "membership"
    | "byzantine"
    | "repair";
  /** What its nodes must use for it to have its effect. */
  readonly needs?: Resource;
  /** The same for those of its keys that need something else. */
  readonly keyNeeds?: { readonly [key: string]: Resource };
  /**
   * How random schedules generate it. "custom" kinds have a generator in `sim/scenario/random/kinds.ts`. "whenNamed"
   * targets a random process, and only if `random.kinds` names it, so adding one changes no existing digest.
   */
  readonly random: "custom" | "whenNamed" | "protocol" | "services" | "never";
  /** Whether `--host real` can inject it. */
  readonly onRealHost: boolean;
  /** Whether a node written for Maelstrom, which never injects some faults, can be expected to tolerate it. */
  readonly inMaelstrom: boolean;
  /** A protocol may have a command of the same name, which then takes its place. */
  readonly yieldsToCommand?: true;
  /** It is over when it has begun, and no event ends it. */
  readonly isMomentary?: true;
  /** It acts by sampling each message, so pinning the messages' timing preserves its effect. */
  readonly samplesMessages?: true;
  /** It keeps state for each pair of nodes, which limits the cluster's size. */
  readonly isPairwise?: true;
  /** Its position among the kinds that fault patterns repeat in short bursts. Digests depend on the order. */
  readonly burstRank?: number;
  /** Its position among the kinds that the shrinker tries in place of a generated fault, simplest first. */
  readonly shrinkRank?: number;
}
