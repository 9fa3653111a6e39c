/**
 * Reads each operation's fate from a trace: how it ended, its attempts, and whether it was stale, lost or discarded.
 * What the events do not show comes from the notes in the run's result. It runs in the browser too.
 *
 * The operation log is stored by column: `log.ids[row]`, `log.startsNs[row]` and so on. An operation's id is that of
 * its invocation's event. `model` names the data type, such as `counter`. `Updates` decides whether a read is stale.
 */
import { Fates } from "../metrics/fates/fates.ts";
import { RunRecord } from "../record/record.ts";
import type { Attempt, FateNotes, OperationFate } from "../metrics/fates/record.ts";
import { isRepeat, requestKind } from "../metrics/operations.ts";
import { Updates } from "../metrics/staleness/updates.ts";
import type { Trace } from "../trace/decode.ts";
import type { TraceEvent, TraceSink } from "../trace/event.ts";
import { longPollOf } from "../trace/outage.ts";
import { workloadSteps, type WorkloadOptions, type WorkloadStep } from "./workload.ts";
import { writeNotesOf } from "./write-fates.ts";

/** Fills a log of operations from events, as the metrics of a run do. The log has a row for each operation. */
export class FateReader implements TraceSink {
  readonly record = new RunRecord();
  readonly log = this.record.operations;
  nowNs = 0;
  readonly #stepOf: (event: TraceEvent) => WorkloadStep | undefined;
  readonly #updates: Updates | undefined;

  /** Without `updates`, no read is stale. */
  constructor(options: WorkloadOptions, updates?: Updates) {
    this.#stepOf = workloadSteps(options);
    this.#updates = updates;
  }

  event(event: TraceEvent): void {
    const { log } = this;
    const { kind, operation } = event;
    this.nowNs = event.time;
    if (kind === "send" && this.#isRepeat(event)) this.#updates?.repeat(operation);
    if (kind === "send" || kind === "deliver") return log.message(event);

    const poll = longPollOf(event);
    if (poll !== undefined) return log.poll(poll);

    this.record.event(event);
    const step = this.#stepOf(event);
    if (step === "invoke") {
      log.invoke(event);
      return this.#updates?.invoke(event);
    }

    const row = step && log.pendingRow(operation);
    if (row === undefined) return;
    const invocation = { event: log.ids[row]!, timeNs: log.startsNs[row]! };
    log.end(event, step === "success", this.#updates?.end(event, invocation, log.responderTo(event)));
  }

  /** Whether a client is sending a request of a pending operation again. */
  #isRepeat(send: TraceEvent): boolean {
    const row = this.log.pendingRow(send.operation);
    return row !== undefined && send.node === this.log.clients[row] && isRepeat(requestKind(send, this.log.ids[row]));
  }
}

type Source = Pick<Trace, "header" | "footer" | "forEach">;

/**
 * The workload's operations, in order of invocation. A trace of 0.12 or earlier does not identify lost and discarded
 * writes, and has no reasons. `model` is for a trace whose header names none.
 */
export function fatesOf(trace: Source, model = trace.header.model): OperationFate[] {
  const notes = (trace.footer.result as { readonly fates?: FateNotes } | null)?.fates;
  const { reader, attempts, errors, endpoints } = read(trace, notes, model);
  const { log } = reader;
  // Operations that were pending at the end, with the outcome that they had when the simulation was continued.
  for (const { id, ending, endNs } of notes?.late ?? []) log.endLate(log.rowOf(id)!, ending, endNs);
  const fates = new Fates(reader.record, notes?.rules ?? {}, reader.nowNs);

  const writeNotes = writeNotesOf(notes);
  // By a stale read's id: the oldest write that its replica lacked. `copies` is the tracking of writes on replicas.
  const oldestLackedByRead = new Map(notes?.copies?.missed);
  if (model === "counter" && !Object(trace.footer.result).understatesStaleness) log.dateStaleReads(oldestLackedByRead);

  // A reason with `isOfAttempts` only says what became of the requests, and is never shown.
  const declared = notes?.reasons.filter(({ isOfAttempts }) => !isOfAttempts);
  const reasons = new Map(declared?.flatMap(({ text, ids }) => ids.map((id) => [id, text] as const)));
  // `lags` has the stale reads, by row. Each names a write that it missed by the event that acknowledged the write.
  const invocationByAck = new Map(log.lags.size === 0 ? [] : log.endEvents.map((event, row) => [event, log.ids[row]!]));

  return log.ids.map((id, row) => {
    const staleness = log.lags.get(row);
    // Which write to report as missed. Normally it is the one that would have changed the read's result, because the
    // oldest write that the replica lacked may change nothing, such as a second removal of one element. A counter's sum
    // does not show which update is missing, so there it is the oldest.
    const missed = model === "counter" ? oldestLackedByRead.get(id) : invocationByAck.get(staleness?.missedAck ?? NaN);
    return {
      id,
      endEvent: log.endEvents[row]!,
      name: log.names[row]!,
      key: log.keys[row]!,
      client: endpoints[log.clients[row]!]!,
      sentNs: log.startsNs[row]!,
      endNs: log.endsNs[row]!,
      fate: fates.of(row),
      attempts: attempts[row] ?? [],
      ...(errors.has(row) && log.endings[row] !== "ok" && { error: errors.get(row)! }),
      ...(log.responders[row]! >= 0 && { answeredBy: endpoints[log.responders[row]!]! }),
      ...(reasons.has(id) && { reason: reasons.get(id)! }),
      ...(staleness && {
        stale: { versions: staleness.versions, ageNs: staleness.ns, ...(missed !== undefined && { missed }) },
      }),
      ...writeNotes(id),
    };
  });
}

/** One pass over the trace. `attempts` and `errors` are by the operation's row in the reader's log. */
function read(trace: Source, notes: FateNotes | undefined, model: string | undefined) {
  const { header } = trace;
  const endpoints = [...header.nodes, ...header.clients];
  const isAddWins = Object(header.drawn?.["replicas"]).seen !== undefined;
  const refusals = Object.fromEntries(notes?.refusals.map((error) => [error, true]) ?? []);
  const reader = new FateReader({ names: header, refusals }, new Updates({ model, isAddWins }));

  const attempts: Attempt[][] = [];
  const errors = new Map<number, string>();
  trace.forEach({
    annotation() {},
    event(event) {
      const { id, kind, node, peer, time, reason, operation, name } = event;
      // Skip the operations that a client program starts itself. They are not part of the workload.
      if (kind === "invoke" && notes?.ownOperations.includes(name)) return;
      const row = reader.log.pendingRow(operation);
      if (row !== undefined) {
        if (kind === "send" && node === reader.log.clients[row]) {
          attempts[row] ??= [];
          attempts[row].push({ event: id, timeNs: time, node: endpoints[peer]! });
        }
        if (kind === "fail" || kind === "info") errors.set(row, reason);
      }
      reader.event(event);
    },
  });
  return { reader, attempts, errors, endpoints };
}
