/** What a sweep learns from a run besides its result. */

export interface Backlog {
  /** `operations`, or the name of the protocol's work. Undefined if no backlog grows. */
  readonly growing: string | undefined;
  /** The same for a backlog that grows too slowly to tell from noise in one run. */
  readonly rising?: string | undefined;
  /** How many operations were invoked after the warm-up. */
  readonly invoked: number;
}

/** A fault that the scenario lists, as it happened. `data` is that of its event. */
export interface BegunFault {
  readonly kind: string;
  readonly data: unknown;
  /** The cluster's nodes, if the fault has groups. */
  readonly nodes: readonly string[];
  readonly fromNs: number;
  readonly untilNs: number | null;
  /** The phases of the timers when the fault began. Only the first fault in the list has them. */
  readonly timers?: readonly TimerPhase[];
}

export interface TimerPhase {
  readonly name: string;
  readonly periodNs: number;
  readonly elapsedNs: number;
}
