/**
 * Builds the entries of a hunt's list of failures: a failure, the first run that showed it, and a count of the
 * runs. A later run that fails the same check with a different message is kept as a "variant" of that entry.
 */
import type { Failure, Job, Outcome } from "../jobs/job.ts";
import { hasOtherMessage } from "../shrink/message.ts";
import type { FoundFailure } from "./tally.ts";
import { flagsToRepeat } from "../search/budget/position.ts";

/** One of a run's failures, when it is first seen. */
export function foundFailure(failure: Failure, { failures, digest, outputDigest }: Outcome, job: Job): FoundFailure {
  const also = [...new Set(failures.map(({ name }) => name))].filter((name) => name !== failure.name);
  return { ...failure, job, digest, outputDigest, runs: 1, also };
}

/**
 * The key by which advisory failures (those that only warn) are grouped. For services it includes the failure's
 * shape, because one `check` has many assertions, and each kind of additional run finds other bugs.
 */
export function advisoryGroupOf({ name, shape, longFault, resetService }: Failure): string {
  if (resetService !== undefined) return `reset ${resetService} ${shape}`;
  if (longFault?.source === undefined) return name;
  return `${longFault.source === "recovery" ? "recovery" : "timer"} ${shape}`;
}

/** Variants are limited because each is shrunk, and a message that quotes random words differs in every run. */
const MAX_VARIANTS = 3;
/** Of further variants, only this many seeds are kept. */
const MAX_UNLISTED = 10;

/** Counts a later run that failed at the same assertion, and keeps it if its message is new. */
export function withRun(known: FoundFailure, later: FoundFailure): FoundFailure {
  const { variants = [], unlistedSeeds = [] } = known;
  const { seed } = later.job;
  const counted = { ...known, runs: known.runs + 1 };
  if (!hasOtherMessage(known, later)) return counted;
  const same = variants.find((variant) => !hasOtherMessage(variant, later));
  if (same) {
    return {
      ...counted,
      variants: variants.map((variant) => (variant === same ? { ...variant, runs: variant.runs + 1 } : variant)),
    };
  }
  if (variants.length < MAX_VARIANTS) return { ...counted, variants: [...variants, { ...later, seed }] };
  // A failure with its own scenario text came from an additional run, which depends on the job's position in the
  // hunt.
  const needsPosition = unlistedSeeds.length === 0 && (later.walked ?? later.minimal) !== undefined;
  return {
    ...counted,
    ...(needsPosition && { unlistedFlags: flagsToRepeat(later.job) }),
    unlistedSeeds: [...unlistedSeeds, seed].slice(0, MAX_UNLISTED),
  };
}
