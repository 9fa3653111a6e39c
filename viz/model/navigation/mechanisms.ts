/**
 * Chooses which mechanism explains a step or an operation, and caches the results. A mechanism is the set of messages
 * that caused an event, drawn as a diagram. The page describes what it wants in a query, and the worker finds it.
 *
 * A step is one line of the run's summary, and a step of kind `harm` reports that clients suffered. A disruption is a
 * period in which operations were `unserved` or `stale`, or were `served`. A query's `example` is an event that
 * represents such a period. Its `follows` asks for a "spread" too: how a write reached the replicas.
 */
import { FoldedAxis } from "../../../sim/explain/figure/mechanism/folds.ts";
import type { Mechanism, MechanismQuery } from "../../../sim/explain/figure/mechanism/model.ts";
import type { FigureOperation, Period } from "../../../sim/explain/figure/model.ts";
import { figureIn, operationsBetween } from "../../panels/plot/outline.ts";
import type { Run } from "../run.ts";
import { ofStaleRead, withSpread } from "./spreads.ts";

const FEW_OPERATIONS = 12;

export interface FoldedMechanism extends Mechanism {
  readonly axis: FoldedAxis;
}

export type FindMechanism = (query: MechanismQuery) => Promise<Mechanism | undefined>;

/** An operation and, for a stale read, the write that it missed. */
const withMissed = (operation: FigureOperation): MechanismQuery["operations"] =>
  operation.stale && operation.related ? [operation, operation.related] : [operation];

/** The query for one operation, whose id is the number of its invocation event. Undefined for any other id. */
export function queryOfOperation(run: Run, id: number): MechanismQuery | undefined {
  const operation =
    id < run.count ? operationsBetween(run, id, id).find((candidate) => candidate.id === id) : undefined;
  if (operation === undefined) return undefined;
  const event = Math.max(id, operation.endEvent);
  return { event, operations: withMissed(operation), follows: ofStaleRead(operation) };
}

/** The stalest read of a period. Its first stale read is a poor example: it may be as stale without the fault. */
function stalestIn(run: Run, { fromNs, untilNs, ageNs }: Period & { ageNs: number }): FigureOperation | undefined {
  return figureIn(run).unsampled.find(
    ({ stale, endNs }) => stale?.ageNs === ageNs && fromNs <= endNs && endNs <= untilNs,
  );
}

/**
 * The id of an operation that represents the period: its `cause`, or else the one that waited longest in it. It is sent
 * before the next step, so that the steps never go back in time. Operations outside the workload have the `row` -1.
 */
function exampleIn(run: Run, period: Period, cause: number | undefined, nextStepNs: number): number | undefined {
  const waitInPeriod = ({ sentNs, endNs }: Pick<FigureOperation, "sentNs" | "endNs">): number =>
    Math.min(endNs, period.untilNs) - Math.max(sentNs, period.fromNs);

  // The cause is found in the whole disruption, so it may have run mostly after the outage.
  const [ofCause] = (cause !== undefined && queryOfOperation(run, cause)?.operations) || [];
  const isMostlyInside = ofCause !== undefined && 2 * waitInPeriod(ofCause) >= ofCause.endNs - ofCause.sentNs;
  if (isMostlyInside && ofCause.sentNs < nextStepNs) return cause;

  const lastSentNs = Math.min(period.untilNs, nextStepNs);
  return operationsBetween(run, run.eventAt(period.fromNs - 1), run.eventAt(lastSentNs))
    .filter(({ sentNs, row }) => row >= 0 && sentNs >= period.fromNs && sentNs <= lastSentNs)
    .sort((a, b) => waitInPeriod(b) - waitInPeriod(a))[0]?.id;
}

export const queryOfStep = (run: Run, at: number): MechanismQuery | undefined =>
  withSpread(run, at, causesOfStep(run, at));

/**
 * The query for the step with index `at`, or undefined if no messages explain it. The first of these that applies wins:
 *
 * 1. Harm that starts an unserved period: the operation of its cause, or else the one that waited longest in it.
 * 2. Harm that starts a period with several stale reads: the stalest read.
 * 3. A violation, or a step that is not harm: its own event, with the operation that begins or ends there.
 * 4. Other harm: an affected operation at that instant, or else the step's event if the protocol emitted it.
 */
function causesOfStep(run: Run, at: number): MechanismQuery | undefined {
  const { summary, troubles, result } = run.story;
  const step = summary?.steps[at];
  if (step === undefined || step.kind === "fault") return undefined;

  const { event, timeNs, kind, handler } = step;
  const near = operationsBetween(run, run.eventAt(timeNs - 1), event);
  const isViolation = handler !== undefined || troubles.some((trouble) => trouble.event === event);
  const disruptions = isViolation ? [] : (result?.disruptions ?? []);
  // The periods that begin at this step, or whose first outage does.
  const periods = disruptions.filter((period) => {
    if (period.fromNs === timeNs) return true;
    return period.type === "unserved" && period.outages[0]?.fromNs === timeNs;
  });

  const outage = figureIn(run).outages.find(({ fromNs }) => fromNs === timeNs);
  const nextStepNs = summary!.steps.find((later) => later.timeNs > timeNs)?.timeNs ?? Infinity;
  const [example] = periods.flatMap((period) => {
    if (period.type !== "unserved") return [];
    return exampleIn(run, outage ?? period, period.cause?.event, nextStepNs) || [];
  });
  if (kind === "harm" && example !== undefined) {
    // It is an example of a wait, even if it is a stale read as well.
    return { event, example, operations: queryOfOperation(run, example)?.operations.slice(0, 1) ?? [] };
  }

  const staleness = periods.find((period) => period.type === "stale");
  const hasStaleReads = kind === "harm" && staleness !== undefined && staleness.stale > 1;
  const stalest = hasStaleReads ? stalestIn(run, staleness) : undefined;
  if (stalest !== undefined) return { ...queryOfOperation(run, stalest.id)!, event, example: stalest.endEvent };

  // The step that starts a served period has the last event of its instant, which may be unrelated.
  const startsServedPeriod = kind !== "harm" && periods.some(({ type }) => type === "served");
  if (startsServedPeriod && run.kindOf(event) !== "emit") return undefined;

  if (kind !== "harm" || isViolation) {
    const operation = near.find(({ id, endEvent }) => id === event || endEvent === event);
    return { event, operations: operation === undefined ? [] : withMissed(operation) };
  }

  const atThisInstant = near.filter(({ sentNs, endNs }) => sentNs === timeNs || endNs === timeNs);
  // The messages of a write that is lost later, or of a record that is processed late, look healthy.
  const harmed = atThisInstant.find(({ stale, fate }) => stale !== undefined || fate !== "served" || outage);
  if (harmed !== undefined) return { event, operations: withMissed(harmed) };
  return atThisInstant.length === 0 && run.kindOf(event) === "emit" ? { event, operations: [] } : undefined;
}

/**
 * Whether a replay opens on the diagram of its opening step, rather than on the plot of the whole run. A divergence
 * always does. Otherwise a run with alerts or without operations never does. The rest do if they have too few
 * operations for a plot, if the summary is about no failure or metric, or if the step follows a write to the
 * replicas.
 */
export function opensOnMechanism({ story }: Run, opening: MechanismQuery | undefined): boolean {
  const { figure, result, summary } = story;
  if (opening?.follows?.type === "divergence") return true;
  if (figure === undefined || figure.unsampled.length === 0) return false;
  if (result?.alerts !== undefined) return false;

  const hasFewOperations = figure.unsampled.length <= FEW_OPERATIONS;
  return hasFewOperations || summary?.kind === "none" || opening?.follows !== undefined;
}

const keyOf = ({ event, example, operations, follows }: MechanismQuery): string =>
  `${event} ${example} ${operations[0]?.id} ${follows?.type}`;

export class Mechanisms {
  /** The number of requests that the worker has not answered yet. */
  pending = 0;
  readonly #find: FindMechanism;
  readonly #onFound: () => void;
  readonly #known = new Map<string, FoldedMechanism | undefined>();

  constructor(find: FindMechanism, onFound: () => void) {
    this.#find = find;
    this.#onFound = onFound;
  }

  /** Undefined if there is none, and until the worker has answered. */
  of(query: MechanismQuery | undefined): FoldedMechanism | undefined {
    if (query === undefined) return undefined;
    const key = keyOf(query);
    if (!this.#known.has(key)) void this.#request(key, query);
    return this.#known.get(key);
  }

  /** The same, without a request. */
  ifKnown(query: MechanismQuery | undefined): FoldedMechanism | undefined {
    return query && this.#known.get(keyOf(query));
  }

  async #request(key: string, query: MechanismQuery): Promise<void> {
    this.#known.set(key, undefined);
    this.pending += 1;
    const found = await this.#find(query);
    this.pending -= 1;
    this.#known.set(key, found && { ...found, axis: new FoldedAxis(found) });
    this.#onFound();
  }
}
