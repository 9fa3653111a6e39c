/**
 * Keeps a comparison's figures on the original workload when What if has lengthened it. The added operations exist only
 * for a check such as `progress`. Counted with the others, they would change every count, share and median.
 */
import { buildFigure } from "../../sim/explain/figure/build.ts";
import type { FigureOperation, RunFigure } from "../../sim/explain/figure/model.ts";
import { formatInstant } from "../../sim/text/times.ts";
import type { Run } from "../model/run.ts";
import { figureIn } from "../panels/plot/outline.ts";

export interface ComparedFigures {
  readonly figures: readonly [a: RunFigure, b: RunFigure];
  /** The period that they cover, in a sentence. Undefined if they cover the whole runs. */
  readonly scope: string | undefined;
}

/** `originalUntilNs`: when the workload ended before it was lengthened, if it was. */
export function comparedFigures(a: Run, b: Run, originalUntilNs: number | undefined): ComparedFigures {
  // An outline has only a sample of the operations, which cannot be counted again.
  const hasOutline = figureIn(a).isOutline || figureIn(b).isOutline;
  if (originalUntilNs === undefined || hasOutline) return { figures: [figureIn(a), figureIn(b)], scope: undefined };

  const end = formatInstant(originalUntilNs);
  return {
    figures: [figureUntil(a, originalUntilNs), figureUntil(b, originalUntilNs)],
    scope: `The figures cover the operations sent before ${end}, when the original workload ends.`,
  };
}

/** An operation or an outage that begins in the period counts in full. So a fault in its last moment shows harm. */
function figureUntil(run: Run, untilNs: number): RunFigure {
  const whole = figureIn(run);
  const isInPeriod = ({ sentNs }: FigureOperation): boolean => sentNs < untilNs;
  const facts = { ...whole, operations: whole.unsampled.filter(isInPeriod) };
  const { operations, unsampled, rows, counts, medians, values } = buildFigure(run.story.header, facts);
  const lostLater = whole.counts.lost - counts.lost;

  return {
    ...whole,
    ...{ operations, unsampled, rows, counts, medians, values },
    lostWrites: whole.lostWrites - lostLater,
    outages: whole.outages.filter(({ fromNs }) => fromNs < untilNs),
    work: whole.work && { ...whole.work, items: whole.work.items.filter(isInPeriod) },
    // The report's summary counts the whole run. Without it, the sentence above the figure comes from the counts.
    stated: undefined,
  };
}
