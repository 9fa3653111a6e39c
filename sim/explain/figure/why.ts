/**
 * Explains one operation in sentences: the reason for its outcome, the outcome, its attempts and the active faults.
 *
 * Its `fate` is how it ended for the client, and its `mark` also covers what was found later, such as `stale` or
 * `lost`. `related` is the write that a stale read missed, or that won a conflict. `spans` are the nodes' roles over
 * time. An outline is a figure that has only the operations' times and outcomes.
 */
import { formatInstant } from "../../text/times.ts";
import { countOf, formatDuration } from "../../text/units.ts";
import { outageText } from "../outages.ts";
import type { DescribedOperation, FigureOperation, RunFigure } from "./model.ts";
import { lossClause, undoClause } from "../copies.ts";

const MOST_ATTEMPTS = 6;
const MOST_FAULTS = 3;

export const operationTitle = ({ client, text, sentNs }: DescribedOperation): string =>
  `${client === "" ? "" : `${client}: `}${text} at ${formatInstant(sentNs)}`;

/** The explanation as labelled sentences. An item of work, such as a job, has them ready in `account`. */
export function explainOperation(figure: RunFigure, operation: FigureOperation): [label: string, text: string][] {
  const rows: [string, string][] = operation.account ?? [
    ["Why", reasonOf(figure, operation)],
    ["Outcome", outcomeText(operation)],
    ["Attempts", attemptsText(operation)],
    ["Faults", faultsText(figure, operation)],
  ];
  return rows.filter(([, text]) => text !== "");
}

/** Why the operation ended as it did. Empty for an operation that was served without waiting. */
export function reasonOf(figure: RunFigure, operation: FigureOperation): string {
  const { mark, reason, sentNs, endNs } = operation;
  if (mark === "lost") return `${acknowledgement(operation)}. ${lossText(figure, operation)}`;
  if (figure.isOutline && mark === "discarded") return "It lost a conflict.";
  if (mark === "stale") return staleText(figure, operation);
  if (mark === "discarded") return conflictText(operation);
  if (mark === "refused") return refusalText(figure, operation);

  const down = operation.fate === "timedOut" ? downTarget(figure, operation) : undefined;
  if (down !== undefined) return `It was sent only to ${down}, which was down${successorText(figure, down, sentNs)}.`;
  if (reason !== undefined || mark === "served" || mark === "pending") return reason ?? "";

  const outage = figure.outages.find(({ fromNs, untilNs }) => fromNs <= endNs && sentNs <= untilNs);
  if (outage === undefined) return "The run recorded no reason.";
  return `At the time, ${outageText(outage, "past")}.`;
}

/** For a write that was discarded in a conflict: which write won, and why. */
function conflictText({ related, undone, discarded }: FigureOperation): string {
  if (related === undefined) return "It lost a conflict to a write with a later timestamp.";
  if (discarded?.isEstimate) {
    return `It probably lost to ${related.client}'s ${related.text}. That is an estimate, from their timestamps.`;
  }

  const cause = undone === undefined || undone.by === "timestamp" ? "" : ` because ${undoClause(undone)}`;
  return `It lost to ${related.client}'s ${related.text}, which has a later timestamp${cause}. ${acknowledgement(related, "the winner")}.`;
}

function refusalText({ refusals = {} }: RunFigure, { error = "", reason = "" }: FigureOperation): string {
  const meaning = Object.hasOwn(refusals, error) ? refusals[error] : "The protocol declares this a normal reply.";
  return `${meaning} ${reason}`.trim();
}

/** A clause on the node that had replaced a crashed leader. A client may stay with the old leader after a failover. */
function successorText({ spans }: RunFigure, down: string, sentNs: number): string {
  // Leadership of the whole cluster only. With `isOfPartitions`, several nodes lead at once.
  const leaderships = spans.filter(
    ({ type, isOfPartitions, fromNs }) => type === "leads" && !isOfPartitions && fromNs <= sentNs,
  );
  const current = leaderships.findLast(({ node, untilNs }) => node !== down && sentNs < untilNs);
  if (current === undefined || !leaderships.some(({ node }) => node === down)) return "";
  return `, although ${current.node} had taken over at ${formatInstant(current.fromNs)}`;
}

/**
 * The node to which every attempt was sent, if it was down each time. This takes precedence over the recorded reason,
 * which may describe a later fault.
 */
function downTarget({ spans }: RunFigure, { attempts }: FigureOperation): string | undefined {
  const target = attempts[0]?.node;
  const downtimes = spans.filter(({ type, node }) => type === "down" && node === target);
  const isDownAt = (timeNs: number): boolean =>
    downtimes.some(({ fromNs, untilNs }) => fromNs <= timeNs && timeNs < untilNs);
  return attempts.every(({ node, timeNs }) => node === target && isDownAt(timeNs)) ? target : undefined;
}

const acknowledgement = ({ answeredBy = "The cluster", endNs }: DescribedOperation, what = "it"): string =>
  `${answeredBy} acknowledged ${what} at ${formatInstant(endNs)}`;

/** A counter's sum does not show which updates it lacks, so the read may have missed older ones. */
export const mayBeStaler = ({ isStalenessBound, model }: RunFigure): boolean => isStalenessBound || model === "counter";

/** For a stale read: which write it missed. */
function staleText(figure: RunFigure, operation: FigureOperation): string {
  const { stale, related, answeredBy = "The node that answered" } = operation;
  const bound = mayBeStaler(figure) ? "at least " : "";
  const { versions, ageNs } = stale!;
  const totalNote = versions > 1 && !bound ? ` In all it missed ${countOf(versions, "acknowledged write")}.` : "";
  if (related === undefined) {
    return `It missed a write that was acknowledged ${bound}${formatDuration(ageNs)} earlier.${totalNote}`;
  }

  const { client, text, isLost, answeredBy: holder } = related;
  const where = holder === answeredBy ? "" : `, but ${answeredBy} answered this read without it`;
  const lost = isLost ? " That write was lost." : "";
  return `It missed ${client}'s ${text}. ${acknowledgement(related, "that write")}${where}.${lost}${totalNote}`;
}

/**
 * How an acknowledged write was lost. `operation.loss` is the recorded cause. Without one, this reports the likely
 * events after the acknowledgement: the next change of leader, and a crash or a drop of data from the figure's
 * `losses`.
 */
function lossText({ losses, spans }: RunFigure, operation: FigureOperation): string {
  const { answeredBy, endNs, loss, related } = operation;
  if (loss?.how === "expired") return "Retention deleted it before any consumer had read it.";
  if (loss?.how === "undone") return related ? conflictText(operation) : "Its key ends with an earlier write's value.";

  const successor = spans.find(
    ({ type, fromNs, node, isOfPartitions }) =>
      type === "leads" && !isOfPartitions && fromNs >= endNs && node !== answeredBy,
  );

  if (loss !== undefined) {
    const clause = `${lossClause(loss, "the write")}.`;
    const mayBeFailover = loss.how === "rollback" || loss.how === "abandoned";
    const followsTakeover = successor !== undefined && successor.fromNs <= (loss.atNs ?? Infinity);
    if (!mayBeFailover || !followsTakeover) return clause;
    return `At ${formatInstant(successor.fromNs)}, ${successor.node} took over as ${successor.label}. ${clause}`;
  }

  // Prefer the node that acknowledged the write, and a report of dropped data to a crash.
  const laterLosses = losses.filter(({ timeNs }) => timeNs >= endNs);
  const onAcknowledger = laterLosses.filter(({ node }) => node === answeredBy);
  const drop =
    onAcknowledger.find(({ isCrash }) => !isCrash) ?? onAcknowledger[0] ?? laterLosses.find(({ isCrash }) => !isCrash);

  const events: { timeNs: number; text: string }[] = [];
  if (successor) events.push({ timeNs: successor.fromNs, text: `${successor.node} takes over as ${successor.label}` });
  if (drop) events.push(drop);
  events.sort((a, b) => a.timeNs - b.timeNs);

  const sentences = events.map(({ timeNs, text }) => `At ${formatInstant(timeNs)}, ${text}.`);
  if (drop === undefined || drop.isCrash) sentences.push("The write is missing at the end of the run.");
  return sentences.join(" ");
}

function outcomeText({ fate, error, answeredBy, sentNs, endNs }: FigureOperation): string {
  if (fate === "inFlight") return "The run ended before it completed.";

  const after = Number.isFinite(endNs) ? ` after ${formatDuration(endNs - sentNs)}` : "";
  const cause = error === undefined || error === "" ? "" : ` (${error})`;
  if (fate === "timedOut") return `Unknown${after}${cause}. It may have taken effect.`;

  const by = answeredBy === undefined ? "" : `, answered by ${answeredBy}`;
  const verb = cause === "" ? "Completed" : "Refused";
  return `${fate === "failed" ? "Failed" : verb}${after}${cause}${by}.`;
}

function attemptsText({ attempts }: FigureOperation): string {
  const times = attempts.map(({ timeNs }) => timeNs);
  const textOf = (index: number): string => `${attempts[index]!.node} at ${formatInstant(times[index]!, times)}`;
  const texts = attempts.slice(0, MOST_ATTEMPTS).map((_, index) => textOf(index));
  const more = attempts.length - texts.length;
  return texts.join(", ") + (more > 0 ? `, and ${more} more, the last to ${textOf(attempts.length - 1)}` : "");
}

/** The last few faults that were active while it ran, or since the write that it missed. */
function faultsText({ faults }: RunFigure, { sentNs, endNs, stale }: FigureOperation): string {
  const active = faults.filter(({ fromNs, untilNs }) => fromNs <= endNs && untilNs >= sentNs - (stale?.ageNs ?? 0));
  return active
    .slice(-MOST_FAULTS)
    .map(({ text, fromNs, untilNs }) => `${text} (${formatInstant(fromNs)} to ${formatInstant(untilNs)})`)
    .join("; ");
}
