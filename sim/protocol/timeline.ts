/** How one of a protocol's events reads in a report's timeline and steps. */
export interface TimelineEntry {
  /** One sentence without a full stop; undefined leaves this occurrence out. */
  text(fields: any, wording: TimelineWording): string | undefined;
  /**
   * `election`: a node becomes leader. `decision`: another change of who is in charge, such as an eviction. `loss`: data
   * is discarded. Repeats of these fold less than those of other events.
   */
  readonly kind?: "election" | "decision" | "loss";
  /** Simultaneous events that differ only in this field share a sentence, in which the field is a list of their values. */
  readonly groupBy?: string;
  /** Ordinary operations cause it, so only a run of at most 16 operations has its steps. The default report has none. */
  readonly detail?: boolean;
  /** A fault causes many of them. They share one step for each fault, which the default report has only for a script. */
  readonly routine?: boolean;
}

export interface TimelineWording {
  /** The node or client that emitted the event. */
  readonly source: string;
  /** `count(2, "write")` is `2 writes`. */
  count(count: number, noun: string): string;
  duration(ns: number): string;
  /** The run's options. A step has them, unless the scenario of its trace cannot be loaded. */
  readonly options?: any;
}
