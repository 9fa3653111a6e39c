/** What a check examined, and the one rule that turns it into a verdict. */

export interface Evidence {
  /** How many operations, samples or intervals the check examined. */
  readonly count: number;
  /** What they are, in the singular. */
  readonly noun: string;
  /** A part of the run that the check could not see, and that could hide a violation. A clause. */
  readonly gap?: string | undefined;
  /** A limit of the evidence that does not affect the verdict. A clause. */
  readonly note?: string | undefined;
  /** Harm that the check does not cover, although its name suggests so. Reported with a pass. A clause. */
  readonly warning?: string | undefined;
  /** The figure includes an interval that had not ended. */
  readonly isLowerBound?: boolean | undefined;
}

export interface Weighed {
  readonly verdict: "pass" | "fail" | "unknown";
  /** Why it is unknown, as a clause. */
  readonly reason?: string;
}

/** A violation fails whatever the evidence. Without one, a check passes only if it examined something and has no gap. */
export function weigh(isViolated: boolean, { count, noun, gap }: Evidence): Weighed {
  if (isViolated) return { verdict: "fail" };
  if (gap !== undefined) return { verdict: "unknown", reason: gap };
  return count === 0 ? { verdict: "unknown", reason: `there was no ${noun} to examine` } : { verdict: "pass" };
}
