/**
 * Follows the clients from the last fault on. It measures their recovery, and finds the suspects of `progress`: the
 * waits (progress-waits.ts) that may be stalls. Needs only the events of faults and operations.
 */
import type { TraceEvent, TraceSink } from "../trace/event.ts";
import { attemptsFrom, Completions, hasCompleted, LONG_WAIT_NS, type Attempts } from "./progress-completions.ts";
import { suspectsAmong, type ProgressPeriod, type Suspect } from "./progress-suspects.ts";
import { Waits, type Attempt } from "./progress-waits.ts";
import { stallFailure, type ProgressWording } from "./progress-words.ts";
import type { Verdict } from "./verdict.ts";
import { count } from "./words.ts";

/** A time in which every reply to one kind of update was an error that the protocol does not declare. */
interface Declined {
  readonly f: string;
  readonly error: string;
  readonly fromNs: number;
  untilNs: number;
}

/** The event that may have changed the cluster's state. Its kind is "observed" if the state changed by itself. */
export interface Change {
  readonly kind: string;
  readonly time: number;
}

export interface Recovery {
  readonly ns: number;
  /** Set if it never ended, so that `ns` is a lower bound. A clause. */
  readonly unfinished?: string;
}

interface ProgressOptions extends ProgressWording {
  /** The operations that client programs start themselves. The workload does not keep attempting those. */
  readonly ownOperations: readonly string[];
  /** Whether this outcome is a success, a failed comparison or a refusal that the protocol declares. */
  readonly isAnswer: (end: TraceEvent) => boolean;
  /** Whether a timeout caused this refusal, so that it is no response. */
  readonly isTimedOutRefusal: (end: TraceEvent) => boolean;
  /** Endpoints from here on are no clients of the workload. */
  readonly outside: number;
  /** The deadline of `progress`. If it is Infinity, no waits are tracked. */
  readonly withinNs: number;
  readonly isRead: (f: string) => boolean;
}

const NS_PER_MS = 1_000_000;
const FAULT_STARTS = ["fault", "crash", "pause"];
const FAULT_ENDS = ["faultEnd", "boot", "resume"];

export class Progress implements TraceSink {
  readonly takesRoutine = false;
  /** The workload's clients, by endpoint. */
  readonly clients = new Completions<number>();
  readonly #kinds = new Completions<string>();
  readonly #options: ProgressOptions;
  /** The event from which clients must make progress again. Undefined until the first fault. */
  #since: Change | undefined;
  /** The last time at which an operation started or ended in any way. */
  #lastOperationNs = 0;
  /** If only joins have followed the last fault: its time, and the recovery from it before the latest one. */
  #beforeJoin: { readonly sinceNs: number; readonly recovery: Recovery | undefined } | undefined;
  #operations = 0;
  /** By operation. */
  readonly #pending = new Map<number, Attempt>();
  #hasRecovered = false;
  readonly #waits: Waits | undefined;
  /** By kind of update, until it next succeeds. */
  readonly #declining = new Map<string, Declined>();
  /** The first of those that was longer than the deadline. */
  #declined: Declined | undefined;
  /** The faults that have had no effect so far, so that there is nothing to recover from. */
  readonly #idle = new Set<number>();
  /** The kinds of operation of which a timeout has aborted one, and none has succeeded since. */
  readonly #timingOut = new Set<string>();

  constructor(options: ProgressOptions) {
    this.#options = options;
    if (options.withinNs < Infinity) this.#waits = new Waits(options.withinNs);
  }

  event(event: TraceEvent): void {
    switch (event.kind) {
      case "fault":
        if (isIdle(event)) this.#idle.add(event.fault);
        else this.#onFault(event);
        return;
      case "crash":
        // A fault that waited for its trigger now takes effect.
        if (this.#idle.delete(event.fault)) this.#onFault(event);
        return;
      case "faultEnd":
        if (!this.#idle.delete(event.fault)) this.#onFault(event);
        return;
      case "invoke":
        return this.#invoke(event);
      case "ok":
      case "fail":
      case "info":
        this.#end(event);
    }
  }

  /** An operation is sent to a sound node. */
  route(operation: number, node: number): void {
    const attempt = this.#pending.get(operation);
    if (attempt !== undefined) this.#waits!.route(attempt, node);
  }

  /** Clients must make progress again from this event on. Those that are not covered lose their pending operations. */
  restart({ kind, time }: Change, isCovered = (_: number) => true): void {
    this.#since = { kind, time };
    this.#hasRecovered = false;
    this.clients.clear();
    this.#kinds.clear();
    this.#declining.clear();
    this.#declined = undefined;

    // The suspects of an earlier period keep the attempts as they were.
    for (const [operation, attempt] of this.#pending) {
      if (!isCovered(attempt.client)) this.#pending.delete(operation);
      else this.#pending.set(operation, { ...attempt, startNs: time, node: undefined, isEarlier: true });
    }
    this.#waits?.restart(this.#pending.values());
  }

  /** From the last fault until every active client had a response. Infinity if there is no fault, client or response. */
  timeToRecover(): number {
    const clients = this.#activeClients();
    return this.#since === undefined || clients.length === 0 ? Infinity : this.#longestWaitNs(clients);
  }

  /** The same for every kind of operation too. A join is no fault to recover from, unless it holds clients up. */
  recovery(): Recovery | undefined {
    const latest = this.#latestRecovery();
    if (this.#beforeJoin === undefined) return latest;
    const { sinceNs, recovery } = this.#beforeJoin;
    if (latest === undefined) return recovery;
    if (recovery === undefined || recovery.unfinished !== undefined)
      return { ...latest, ns: latest.ns + this.#sinceNs - sinceNs };
    return latest.unfinished !== undefined || latest.ns > Math.max(LONG_WAIT_NS, recovery.ns) ? latest : recovery;
  }

  #latestRecovery(): Recovery | undefined {
    if (this.#since === undefined) return undefined;
    const endNs = this.#lastOperationNs;
    const open = (unfinished: string): Recovery => ({ ns: endNs - this.#sinceNs, unfinished });
    const stuck = this.#activeClients().filter(
      ({ first, completedNs }) =>
        completedNs === Infinity && (first.endNs < Infinity || endNs - first.startNs >= LONG_WAIT_NS),
    );
    if (stuck.length > 0) return open(`${count(stuck.length, "client")} completed no operation after the last fault`);

    const kinds = this.#kinds.delayed(endNs).filter(({ first }) => !this.#options.ownOperations.includes(first.f));
    const down = kinds.find((kind) => !hasCompleted(kind));
    if (down !== undefined) return open(`no \`${down.first.f}\` completed after the last fault`);

    const ns = Math.max(this.timeToRecover(), this.#longestWaitNs(kinds));
    return ns < Infinity ? { ns } : undefined;
  }

  /** The waits since the last fault that may be stalls. */
  suspects(given: Omit<ProgressPeriod, "withinNs" | "sinceText">): Suspect[] {
    const period = { ...given, withinNs: this.#options.withinNs, sinceText: this.#sinceText };
    const waits = this.#waits!.found.map((wait) => {
      const { client, f } = wait.attempts[0]!;
      const isFirst = wait.subject === "client" && (this.clients.get(client)?.completedNs ?? Infinity) >= wait.untilNs;
      return { ...wait, isFirst, hasKindWorked: hasCompleted(this.#kinds.get(f)) };
    });
    return suspectsAmong(waits, period);
  }

  failure(stall: Suspect): Verdict {
    return { ...this.#base, verdict: "fail", ...stallFailure(stall, this.#options) };
  }

  /** If no suspect was a stall. `undecided` may be one, and a copy of the run has served the clients in `served`. */
  verdict(
    { endNs, servesEveryKey }: Pick<ProgressPeriod, "endNs" | "servesEveryKey">,
    undecided?: Suspect,
    served?: ReadonlySet<number>,
  ): Verdict {
    const { format, withinNs, ownOperations } = this.#options;
    const clients = this.#activeClients();
    const since = this.#sinceText;
    const unknown = (detail: string): Verdict => ({ ...this.#base, verdict: "unknown", detail });
    if (clients.length === 0) return unknown(`no client started an operation after ${since}`);
    if (undecided?.isOverdue === true) {
      const wait = `an operation that began at ${format(undecided.attempts[0]!.startNs)} got no response`;
      return unknown(`${wait}, and too few followed it to show a stall (to decide it, raise the rate)`);
    }

    const completed = clients.filter(hasCompleted);
    const servedInCopy = clients.filter((client) => !hasCompleted(client) && served?.has(client.first.client));
    if (undecided !== undefined || completed.length + servedInCopy.length === 0) {
      const deadline = `${format(withinNs)} to complete an operation after ${since}`;
      return unknown(`the run ended at ${format(endNs)}, before every client had had ${deadline}`);
    }

    const abandoned = this.#kinds.abandoned(ownOperations);
    const gap = abandoned && `no \`${abandoned}\` was attempted after that, although they were common before`;
    const blockedKey = servesEveryKey ? undefined : this.#blockedKeyText();
    const evidence = { count: clients.length, noun: "client", gap, warning: blockedKey ?? this.#declinedText() };
    const inCopy = `${count(servedInCopy.length, "client")} only in a copy of the run, by trying again`;
    const detail =
      servedInCopy.length > 0
        ? `clients completed operations after ${since}, ${inCopy}`
        : this.#recoveryText(this.#longestWaitNs(completed), endNs);
    return { ...this.#base, verdict: "pass", evidence, detail };
  }

  get #base() {
    const counts = { operations: this.#operations, explored: this.#activeClients().length };
    return { consistency: "progress", model: "clients", algorithm: "first answers", ...counts };
  }

  get #sinceNs(): number {
    return this.#since?.time ?? 0;
  }

  #longestWaitNs(waiting: readonly Attempts[]): number {
    return waiting.reduce((ns, { completedNs }) => Math.max(ns, completedNs - this.#sinceNs), 0);
  }

  /** The clients that started an operation after the last fault, or still wait for an earlier one. */
  #activeClients(): Attempts[] {
    const waiting = Array.from(this.#pending.values(), (attempt) => [attempt.client, attemptsFrom(attempt)] as const);
    return [...new Map([...waiting, ...this.clients]).values()];
  }

  #onFault(event: TraceEvent): void {
    if (event.name !== "join") this.#beforeJoin = undefined;
    else if (event.kind === "fault" && this.#since !== undefined)
      this.#beforeJoin = { sinceNs: this.#beforeJoin?.sinceNs ?? this.#sinceNs, recovery: this.recovery() };
    this.restart(event);
  }

  #invoke({ node: client, name: f, key, data: value, id: event, time: startNs, operation }: TraceEvent): void {
    if (client >= this.#options.outside) return;
    const attempt = { client, f, key, value, event, startNs, endNs: Infinity, isAfterRecovery: this.#hasRecovered };
    this.#lastOperationNs = startNs;
    this.#operations += 1;
    this.#pending.set(operation, attempt);

    this.clients.invoke(client, attempt);
    this.#kinds.invoke(f, attempt);
    this.#waits?.invoke(attempt);
  }

  #end(event: TraceEvent): void {
    const { kind, name: f, reason, operation, time } = event;
    const attempt = this.#pending.get(operation);
    if (attempt === undefined) return;
    this.#lastOperationNs = time;
    // An operation that is pending at the end of the run has not been given up.
    if (kind === "info" && reason === "end of run") return;

    if (this.#options.isTimedOutRefusal(event)) this.#timingOut.add(f);
    if (kind === "ok") {
      this.#timingOut.delete(f);
      this.#declining.delete(f);
    }

    // Operations that wait for their timeout hold locks. The conflicts with those belong to the same outage.
    const isAnswer = this.#options.isAnswer(event);
    attempt.metOutage = isAnswer && reason !== "mismatch" && this.#timingOut.has(f);
    attempt.endNs = time;
    this.#pending.delete(operation);

    const isCompleted = isAnswer && !attempt.metOutage;
    const isResponse = isAnswer ? isCompleted : kind === "fail" && this.#declines(event);
    this.#waits?.end(attempt, isResponse, kind !== "info");
    if (attempt.isEarlier) return;

    this.#hasRecovered ||= isCompleted;
    this.clients.end(attempt.client, attempt, isCompleted);
    this.#kinds.end(f, attempt, isCompleted);
  }

  /** A store that has sold out declines updates, and is correct. One that has served none since the fault is not. */
  #declines({ name: f, reason: error, time }: TraceEvent): boolean {
    if (this.#options.isRead(f) || !hasCompleted(this.#kinds.get(f))) return false;
    const declined = this.#declining.get(f) ?? { f, error, fromNs: time, untilNs: time };
    this.#declining.set(f, declined);
    declined.untilNs = time;
    if (time - declined.fromNs > this.#options.withinNs) this.#declined ??= declined;
    return true;
  }

  #recoveryText(tookNs: number, endNs: number): string {
    const { format } = this.#options;
    const wholeMs = Math.ceil(tookNs / NS_PER_MS) * NS_PER_MS;
    const who = this.clients.totals.size > this.#activeClients().length ? "every active client" : "every client";
    const text = `${who} completed an operation within ${format(wholeMs)} of ${this.#sinceText}`;

    const [last] = this.#kinds.delayed(endNs).filter(hasCompleted).sort((a, b) => b.completedNs - a.completedNs);
    if (last === undefined || last.completedNs - this.#sinceNs - tookNs < LONG_WAIT_NS) return text;
    return `${text}, but no new \`${last.first.f}\` completed until ${format(last.completedNs)}`;
  }

  /** Where the protocol does not guarantee every key, one that stops responding is only a warning. */
  #blockedKeyText(): string | undefined {
    const { format, withinNs } = this.#options;
    const blocked = this.#waits!.found.find(({ subject, attempts, untilNs }) => {
      const isUnserved = subject === "key" && untilNs === Infinity;
      return isUnserved && attempts.at(-1)!.startNs - attempts[0]!.startNs > withinNs;
    });
    if (blocked === undefined) return undefined;
    const { f, key, startNs } = blocked.attempts[0]!;
    const claim = `\`${f}\` operations on the key ${key} stalled`;
    return `${claim}: none of ${blocked.attempts.length} completed after ${format(startNs)}`;
  }

  #declinedText(): string | undefined {
    if (this.#declined === undefined) return undefined;
    const { format } = this.#options;
    const { f, error, fromNs, untilNs } = this.#declined;
    return (
      `no \`${f}\` succeeded between ${format(fromNs)} and ${format(untilNs)}, and \`progress\` counts the error ` +
      `\`${error}\` as a response; list it in the protocol's \`refusals\` if it is one, or else expect \`availability\``
    );
  }

  get #sinceText(): string {
    if (this.#since === undefined) return "the start of the run";
    const { kind, time } = this.#since;
    const at = this.#options.format(time);
    if (FAULT_STARTS.includes(kind)) return `the start of the last fault (${at})`;
    if (FAULT_ENDS.includes(kind)) return `the end of the last fault (${at})`;
    // Such as a backlog that has drained.
    return `the last change in the cluster (${at})`;
  }
}

/** A `heal` counts through the faults that it ends, which may have had no effect. */
function isIdle({ name, data }: TraceEvent): boolean {
  return name === "heal" || Object(data).did === false;
}
