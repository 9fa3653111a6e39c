/**
 * Sentences that explain a failed test of services: a job that never finished, an error that lasts, and whether a
 * longer run recovers. `stuck.ts` defines the data.
 *
 * - A *take* is the request that handed a job to a worker, and the *holder* is the process that then had the job.
 * - A *blocker* is another unfinished job of the same queue.
 * - A job's `missing` write is one that finished jobs have and this job lacks.
 * - A `sighting` is a request or reply that contains the job's id.
 */
import { faultRecord } from "../../faults/kinds.ts";
import { shorten } from "../../text/shorten.ts";
import { formatInstant } from "../../text/times.ts";
import { countOf } from "../../text/units.ts";
import { listOf } from "../value.ts";
import type { Consumers, Holder, JobFault, JobStep, LastingError, LongerRun, StuckJob, Take } from "./stuck.ts";

const at = ({ atNs }: { readonly atNs: number }): string => `at ${formatInstant(atNs)}`;

/**
 * A request in quotation marks. If shortening hides a value that it stores, `(status = running)` or the like follows.
 */
function quoted({ text, states = {} }: JobStep): string {
  const shown = shorten(text, 72);
  const hidden = Object.entries(states).filter(([, value]) => !shown.includes(value));
  return `“${shown}”${hidden.length === 0 ? "" : ` (${hidden.map((pair) => pair.join(" = ")).join(", ")})`}`;
}

export function faultText(fault: JobFault): string {
  const { name, nodes } = fault;
  return `the ${faultRecord(name)?.noun ?? name}${nodes.length === 0 ? "" : ` of ${listOf(nodes)}`} ${at(fault)}`;
}

function takeText(take: Take, job = "The job"): string {
  const { client, server, sharedKey, isReceived, lostBefore } = take;
  // With `sharedKey`, the take returned only a key that several jobs share, such as their group.
  const start = sharedKey === undefined ? job : `The job was queued with ${sharedKey}, which`;
  const earlier = lostBefore === 0 ? "" : ` That had happened ${countOf(lostBefore, "time")} before.`;
  const loss = isReceived ? "" : ` ${server} executed that, but the reply never reached ${client}.${earlier}`;
  return `${start} was last taken by ${client} ${at(take)}, with ${quoted(take)}.${loss}`;
}

/** A request that was in flight when its sender died takes no longer than this. */
const IN_FLIGHT_NS = 1e8;

/** Whether the holder's process ended, and whether that was before the server handed it the job. */
function endText({ node, end }: Holder, take: Take | undefined): string {
  if (end === undefined) return `${node} kept running, but did not finish the job.`;
  if (take === undefined || take.atNs - end.atNs < IN_FLIGHT_NS) {
    return `The process ended with ${faultText(end)}, and no other process finished the job.`;
  }
  const reason = `${take.server} had not noticed, and still served the dead process's connection`;
  return `The process that sent it had already ended with ${faultText(end)}: ${reason}.`;
}

/** What happened to the holder: its failed step, a fault, a logged error, and its end. */
function holderText(holder: Holder, take: Take | undefined): string {
  const { node, failed, fault, closed, error } = holder;
  const outcome = failed?.error === undefined ? "got no reply" : `failed with “${failed.error}”`;
  const loss = closed && `${node} lost its connection to ${closed.server}`;

  const sentences: string[] = [];
  if (failed) sentences.push(`The last step of ${node} for it, ${quoted(failed)} ${at(failed)}, ${outcome}.`);
  if (fault) {
    sentences.push(loss ? `After ${faultText(fault)}, ${loss}.` : `${node} had the job during ${faultText(fault)}.`);
  }
  if (error) sentences.push(`${node} then logged “${shorten(error, 140)}”.`);
  return [...sentences, endText(holder, take)].join(" ");
}

function blockerSentences(blockers: StuckJob["blockers"]): string[] {
  if (blockers === undefined) return [];
  const { count, first } = blockers;
  const ids = listOf([...first.map(({ id }) => id), ...(count > first.length ? [`${count - first.length} more`] : [])]);
  const subject = count === 1 ? "another job of its queue, which was" : "other jobs of its queue, which were";

  return [
    `It may be waiting behind ${subject} taken and never finished: ${ids}.`,
    ...first.map(({ id, take, holder, missing }) => {
      const missingWrite =
        missing === undefined ? "" : ` It lacks a write that finished jobs have, such as ${quoted(missing)}.`;
      return `${takeText(take, id)} ${holderText(holder, take)}${missingWrite}`;
    }),
  ];
}

/** Whether the consumers' request for work returns the job, as the end of a sentence. */
function listedText(listed: Consumers["listed"]): string {
  if (listed === undefined) return "does not return it.";
  const { attempt } = listed;
  const nextAttempt =
    attempt && ` ${attempt.client} then sends ${quoted(attempt)}, and gets ${shorten(attempt.reply, 72)}.`;
  return `still returns the job.${nextAttempt ?? ""}`;
}

function consumersText({ state, nodes, request, listed, fault }: Consumers): string {
  const subject = `${listOf(nodes)} ${nodes.length === 1 ? "is" : "are"}`;
  const since = fault === undefined ? "" : `, before ${faultText(fault)}`;

  if (state === "asking") {
    return `${subject} still asking for work with ${quoted(request)}, which ${listedText(listed)}`;
  }
  if (state === "stopped") {
    return `${subject} no longer asking for work: the last request was ${quoted(request)} ${at(request)}${since}.`;
  }
  return (
    `${subject} still waiting for a reply to ${quoted(request)}, sent ${at(request)}${since}. ` +
    `That connection is half-open: ${request.server} has lost it, and no timeout or keepalive has ended the wait.`
  );
}

/** What is known about a job without a recorded take. */
function untakenText({ sighting, isTakeUnknown, undecoded }: StuckJob): string {
  if (sighting) {
    return `The job appears in the request or reply of ${quoted(sighting)}, by ${sighting.client} ${at(sighting)}.`;
  }
  if (undecoded) return "No decoded request handed the job to a worker.";
  return isTakeUnknown ? "The traffic does not show whether a worker received the job." : "No worker received the job.";
}

/**
 * The job's last write, with any doubt about it:
 *
 * - `undecoded`: later requests could not be decoded, and any of them may have changed the job.
 * - `isLastWriteOpaque`: it is a call of a script or function, which may have written nothing.
 * - `possibleWrite`: a later request may have changed the job.
 * - `isWrittenElsewhere`: another server got a later write with the job's id.
 * - `visibleWrite`: the test read something that a different write had last changed.
 */
function lastWriteText(job: StuckJob): string {
  const { lastWrite, visibleWrite, undecoded, possibleWrite, isLastWriteOpaque, isWrittenElsewhere } = job;
  const write = `${quoted(lastWrite)}, by ${lastWrite.client} ${at(lastWrite)}`;
  const visible =
    visibleWrite && ` The test saw the state that was written ${at(visibleWrite)}, by ${quoted(visibleWrite)}.`;

  if (undecoded === undefined) {
    if (isLastWriteOpaque) {
      return `The job's last write is unknown, because Splitbrain cannot see inside the scripts or functions of ${lastWrite.server}.`;
    }
    if (possibleWrite) {
      return `The job was written with ${write}. Later requests may have changed it, such as ${quoted(possibleWrite)} ${at(possibleWrite)}.`;
    }
    return `The job's last write${isWrittenElsewhere ? ` to ${lastWrite.server}` : ""} was ${write}.${visible ?? ""}`;
  }

  const { count, first } = undecoded;
  return (
    `The job's last write is unknown. After ${write}, ${countOf(count, "request")} could not be decoded, ` +
    `starting with ${quoted(first)} from ${first.client} to ${first.server} ${at(first)}.`
  );
}

/**
 * One line for each of: the missing write, the process that took the job, what became of that process, and the last
 * write.
 */
export function jobSentences(job: StuckJob): string[] {
  const { id, take, holder, consumers, missing } = job;
  const source = missing.source === "rerun" ? "In a rerun without faults" : "For a job that finished";
  const withoutTake = holder && !job.sighting ? `${holder.node} was running the job.` : untakenText(job);
  return [
    `Stuck work: ${id} never finished. ${source}, ${missing.client} sends ${quoted(missing)} to ${missing.server}.`,
    take ? takeText(take) : withoutTake,
    holder && holderText(holder, take),
    ...blockerSentences(job.blockers),
    consumers && consumersText(consumers),
    lastWriteText(job),
  ].filter((line) => line !== undefined);
}

export function lastingErrorText({ error, clients, count, first, lastSuccessNs, fault }: LastingError): string {
  const requests = `${countOf(count, "request")} from ${listOf(clients)}`;
  const success = lastSuccessNs === undefined ? "" : ` Such a request last succeeded ${at({ atNs: lastSuccessNs })}.`;
  return (
    `Requests keep failing with “${error}”: ${first.server} returned that to ${requests}. ` +
    `The first was ${quoted(first)} ${at(first)}${fault === undefined ? "" : `, after ${faultText(fault)}`}.${success}`
  );
}

export function longerRunText({ name, failedNs, recoveredNs, isCutShort }: LongerRun): string {
  if (isCutShort) {
    return "The hunt's time ran out before a longer run could show a recovery. `splitbrain run` tries one.";
  }
  const failure = `${name === "check" ? "`check` still fails" : "calls still fail"} ${at({ atNs: failedNs })}`;
  if (recoveredNs === undefined) return `A longer run does not recover: ${failure}.`;
  const success = `${name === "check" ? "passes" : "one succeeds"} ${at({ atNs: recoveredNs })}`;
  return `A longer run recovers: ${failure}, and ${success}.`;
}
