/** The plain walks that a property takes after its last run. A hunt on the command line has no last run to wait for. */
import type { CampaignPlan, Job } from "../../jobs/job.ts";
import { positionOf } from "./position.ts";
import { DEPTH, EARLY, type Slice } from "./walks.ts";

/** Even a property with one run takes so many slices. */
const LEAST_SLICES = 16;
const MISSING_SLICE_STEPS = 4_500;
const FURTHER_SLICE_STEPS = 12_000;
/** Further walks go mostly into depth: so many slices do for each one that does not. */
const IN_DEPTH_PER_ORDINARY = 3;

/** Nothing, unless this is a property's last job. The caller passes the steps that each slice took to `next`. */
export function* closingSlices({ closing, isBasic }: CampaignPlan, job: Job): Generator<Slice, void, number> {
  if (closing === undefined || closing.runs !== positionOf(job)) return;

  const { runs, steps = 0 } = closing;
  const lastNumber = Math.max(LEAST_SLICES, Math.ceil(runs / 2));

  // The jobs of a basic search have taken no slice, and those of a short hunt only a few short ones.
  if (isBasic) yield* missingSlices(1, lastNumber);
  else if (runs < EARLY.jobs) yield* missingSlices(Math.floor(runs / 2) + 1, lastNumber);

  yield* furtherSlices(lastNumber, steps);
}

function* missingSlices(firstNumber: number, lastNumber: number): Generator<Slice, void, number> {
  for (let number = firstNumber; number <= lastNumber; number += 1) yield { number, steps: MISSING_SLICE_STEPS };
}

/** Spends the property's `walks: { steps }`, on slices whose numbers come after those that it has taken. */
function* furtherSlices(firstTurn: number, budget: number): Generator<Slice, void, number> {
  let stepsLeft = budget;
  for (let turn = firstTurn; ; turn += 1) {
    // A multiple of `DEPTH.every` is a slice in depth, and the next number is an ordinary one.
    const inDepth = DEPTH.every * turn;
    const numbers = turn % IN_DEPTH_PER_ORDINARY === 0 ? [inDepth, inDepth + 1] : [inDepth];

    for (const number of numbers) {
      if (stepsLeft <= 0) return;

      const steps = Math.min(FURTHER_SLICE_STEPS, stepsLeft);
      const stepsTaken = yield { number, steps };
      // A slice without walks is charged in full, so that the loop ends.
      stepsLeft -= Math.max(steps, stepsTaken);
    }
  }
}
