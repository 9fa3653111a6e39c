/**
 * Follows the clients from the last fault on. It measures their recovery, and finds the suspects of `progress`: the
 * waits (progress-waits.ts) that may be stalls. Needs only the events of faults and operations.
 */
import type { TraceEvent, TraceSink } from "../trace/event.ts";
import type { TimeFormat } from "./convergence.ts";
import { LONG_WAIT_NS, ProgressByKind } from "./progress-by-kind.ts";
import { suspectsAmong, type ProgressPeriod, type Suspect } from "./progress-suspects.ts";
import { Waits } from "./progress-waits.ts";
import { stallFailure, type ProgressWording } from "./progress-words.ts";
import type { Verdict } from "./verdict.ts";
import { count } from "./words.ts";

const NS_PER_MS = 1_000_000;
const OF_OPERATIONS: ReadonlySet<string> = new Set(["invoke", "ok", "fail", "info"]);

/** One client since the last moment at which a fault began or ended. */
interface Waiting {
  /** Of which moment this speaks. */
  round: number;
  /** Operations that are pending now, and those among them that had begun before that moment. */
  open: number;
  openBefore: number;
  /** Its first operation after that moment: when it began, and its position; -1 where there is none. */
  firstNs: number;
  firstOperation: number;
  /** That operation has ended without an answer. */
  gaveUp: boolean;
  /** When it first had an operation answered that had begun after that moment; -1 where it had none. */
  answeredNs: number;
}

const NO_ATTEMPT = { firstNs: -1, firstOperation: -1, gaveUp: false, answeredNs: -1 };

/** A time in which every reply to one kind of update was an error that the protocol does not declare. */
interface Declined {
  readonly f: string;
  readonly error: string;
  readonly fromNs: number;
  untilNs: number;
}

type PeriodEnd = Pick<ProgressPeriod, "endNs" | "servesEveryKey">;

export interface Recovery {
  readonly ns: number;
  /** Set if it never ended, so that `ns` is a lower bound. A clause. */
  readonly unfinished?: string;
}

interface ProgressOptions {
  readonly ownOperations?: readonly string[] | undefined;
  readonly refusals?: { readonly [reason: string]: unknown } | undefined;
  /** Whether a timeout caused this refusal, so that it is no answer. */
  readonly isTimedOutRefusal?: (end: TraceEvent) => boolean;
  readonly outside?: number;
  /** The deadline of `progress`. Without it, no waits are tracked. */
  readonly withinNs?: number | undefined;
  readonly isRead?: (f: string) => boolean;
}

/** A "change" in the cluster is neither the start nor the end of a fault, such as a backlog that has drained. */
type ProgressStart = "fault" | "faultEnd" | "change";

const STARTS_BY_EVENT: { readonly [kind: string]: ProgressStart } = {
  fault: "fault", crash: "fault", pause: "fault", faultEnd: "faultEnd", boot: "faultEnd", resume: "faultEnd",
};

/** The moment from which clients must get on: the last at which a fault ended, or began that stays. */
export class Progress implements TraceSink {
  readonly takesRoutine = false;
  #sinceNs = 0;
  #since: "start" | ProgressStart = "start";
  #round = 0;
  /** The last time at which an operation started or ended in any way. */
  #lastOperationNs = 0;
  /** If only joins have followed the last fault: its time, and the recovery from it before the latest one. */
  #beforeJoin: { readonly sinceNs: number; readonly recovery: Recovery | undefined } | undefined;
  /** The first operation after that moment. */
  #firstOperation = 0;
  #operations = 0;
  /**
   * The open operations' positions among the invocations, by operation ID. The IDs need not ascend: a caller may hold an
   * invocation back until it has reached the cluster.
   */
  readonly #positions = new Map<number, number>();
  readonly #clients = new Map<number, Waiting>();
  readonly #kinds = new ProgressByKind();
  readonly waits: Waits | undefined;
  readonly withinNs: number;
  readonly #isRead: (f: string) => boolean;
  /** By kind of update, until it next succeeds. */
  readonly #declining = new Map<string, Declined>();
  /** The first of those that was longer than the deadline. */
  #declined: Declined | undefined;
  /** Faults that found nobody, or lie in wait: nobody has anything to recover from. */
  readonly #idle = new Set<number>();
  readonly #refusals: { readonly [reason: string]: unknown };
  readonly #isTimedOutRefusal: ProgressOptions["isTimedOutRefusal"];
  /** The kinds of operation of which a timeout has aborted one, and none has succeeded since. */
  readonly #timingOut = new Set<string>();

  /** Endpoints from here on are no clients of the workload. */
  readonly #outside: number;
  /** The operations that client programs start themselves. The workload does not keep attempting those. */
  readonly #ownOperations: readonly string[];

  /** `refusals`: those that count as answers, by their reason. */
  constructor(options: ProgressOptions = {}) {
    const { refusals = {}, outside = Infinity, ownOperations = [], withinNs, isRead = () => false } = options;
    this.waits = withinNs === undefined ? undefined : new Waits(withinNs);
    this.withinNs = withinNs ?? Infinity;
    this.#isRead = isRead;
    this.#refusals = refusals;
    this.#isTimedOutRefusal = options.isTimedOutRefusal;
    this.#outside = outside;
    this.#ownOperations = ownOperations;
  }

  event(event: TraceEvent): void {
    if (OF_OPERATIONS.has(event.kind) && event.node < this.#outside) this.#lastOperationNs = event.time;
    switch (event.kind) {
      case "fault":
        if (isIdle(event)) this.#idle.add(event.fault);
        else this.#begin("fault", event);
        return;
      case "crash":
        // What lay in wait strikes.
        if (this.#idle.delete(event.fault)) this.#begin("fault", event);
        return;
      case "faultEnd":
        if (!this.#idle.delete(event.fault)) this.#begin("faultEnd", event);
        return;
      case "invoke":
        return this.#invoke(event);
      case "ok":
        this.#timingOut.delete(event.name);
        this.#declining.delete(event.name);
        return this.#end(event, true);
      case "fail":
        return this.#fail(event);
      case "info":
        // What is pending at the end of the run has not been given up.
        if (event.reason !== "end of run") this.#end(event, false);
    }
  }

  /** How many of the workload's clients have started an operation. */
  get clients(): number {
    return this.#clients.size;
  }

  /** From the last fault until every client that went on had an answer, in nanoseconds; null where there was none, of either. */
  timeToRecover(): number | null {
    const asked = this.#asked();
    if (this.#since === "start" || asked.length === 0) return null;
    let lastNs = this.#sinceNs;
    for (const [, { answeredNs }] of asked) {
      if (answeredNs < 0) return null;
      lastNs = Math.max(lastNs, answeredNs);
    }
    return lastNs - this.#sinceNs;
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
    if (this.#since === "start") return undefined;
    const endNs = this.#lastOperationNs;
    const open = (unfinished: string): Recovery => ({ ns: endNs - this.#sinceNs, unfinished });
    const stuck = this.#asked().filter(
      ([, { answeredNs, gaveUp, firstNs }]) =>
        answeredNs < 0 && (gaveUp || endNs - Math.max(firstNs, this.#sinceNs) >= LONG_WAIT_NS),
    );
    if (stuck.length > 0) return open(`${count(stuck.length, "client")} completed no operation after the last fault`);
    const kinds = this.#kinds.delayed(endNs).filter(({ f }) => !this.#ownOperations.includes(f));
    const down = kinds.find(({ completedNs }) => completedNs < 0);
    if (down !== undefined) return open(`no \`${down.f}\` completed after the last fault`);
    const ns = this.timeToRecover();
    if (ns === null) return undefined;
    return { ns: Math.max(ns, ...kinds.map(({ completedNs }) => completedNs - this.#sinceNs)) };
  }

  /** The waits since the last fault that may be stalls. */
  suspects(given: Omit<ProgressPeriod, "withinNs">, format: TimeFormat): Suspect[] {
    const period = { ...given, withinNs: this.withinNs };
    const sinceText = this.#sinceText(format);
    return suspectsAmong(this.waits!.found, period, ({ subject, attempts: [first], untilNs }) => {
      const { answeredNs } = this.#client(first!.client);
      const isFirst = subject === "client" && (answeredNs < 0 || answeredNs >= untilNs);
      return { isFirst, hasKindWorked: this.#kinds.hasCompleted(first!.f), sinceText };
    });
  }

  failure(stall: Suspect, wording: ProgressWording): Verdict {
    return { ...this.#base, verdict: "fail", ...stallFailure(stall, wording) };
  }

  /** If no suspect was a stall. `undecided` may be one, and a copy of the run has served the clients in `served`. */
  verdict(period: PeriodEnd, format: TimeFormat, undecided?: Suspect, served?: ReadonlySet<number>): Verdict {
    const asked = this.#asked();
    const since = this.#sinceText(format);
    const unknown = (detail: string): Verdict => ({ ...this.#base, verdict: "unknown", detail });
    if (asked.length === 0) return unknown(`no client started an operation after ${since}`);
    if (undecided?.isOverdue === true) {
      const wait = `an operation that began at ${format(undecided.attempts[0]!.startNs)} got no response`;
      return unknown(`${wait}, and too few followed it to show a stall (to decide it, raise the rate)`);
    }

    const waiting = asked.filter(([, { answeredNs }]) => answeredNs < 0);
    const servedInCopy = waiting.filter(([client]) => served?.has(client)).length;
    if (undecided !== undefined || waiting.length - servedInCopy === asked.length) {
      const deadline = `${format(this.withinNs)} to complete an operation after ${since}`;
      return unknown(`the run ended at ${format(period.endNs)}, before every client had had ${deadline}`);
    }
    return { ...this.#base, verdict: "pass", ...this.#pass(period, format, servedInCopy) };
  }

  get #base() {
    const counts = { operations: this.#operations, explored: this.#asked().length };
    return { consistency: "progress", model: "clients", algorithm: "first answers", ...counts };
  }

  #pass(period: PeriodEnd, format: TimeFormat, servedInCopy: number): Pick<Verdict, "evidence" | "detail"> {
    const { endNs, servesEveryKey } = period;
    const asked = this.#asked();
    const since = this.#sinceText(format);
    const abandoned = this.#kinds.abandoned(this.#ownOperations);
    const gap = abandoned && `no \`${abandoned}\` was attempted after that, although they were common before`;
    const blockedKey = servesEveryKey ? undefined : this.#blockedKeyText(format);
    const evidence = { count: asked.length, noun: "client", gap, warning: blockedKey ?? this.#declinedText(format) };
    if (servedInCopy > 0) {
      const inCopy = `${count(servedInCopy, "client")} only in a copy of the run, by trying again`;
      return { evidence, detail: `clients completed operations after ${since}, ${inCopy}` };
    }

    const tookNs = Math.max(0, ...asked.map(([, { answeredNs }]) => answeredNs - this.#sinceNs));
    const wholeMs = Math.ceil(tookNs / NS_PER_MS) * NS_PER_MS;
    const who = this.#clients.size > asked.length ? "every active client" : "every client";
    const detail = `${who} completed an operation within ${format(wholeMs)} of ${since}`;
    const last = this.#kinds.lastToRecover(this.#sinceNs + tookNs, endNs);
    const but = last && `, but no new \`${last.f}\` completed until ${format(last.completedNs)}`;
    return { evidence, detail: detail + (but ?? "") };
  }

  #begin(since: "fault" | "faultEnd", event: TraceEvent): void {
    if (event.name !== "join") this.#beforeJoin = undefined;
    else if (since === "fault" && this.#since !== "start")
      this.#beforeJoin = { sinceNs: this.#beforeJoin?.sinceNs ?? this.#sinceNs, recovery: this.recovery() };
    this.restart(event);
  }

  /** Clients must make progress again from this event on. */
  restart(event: Pick<TraceEvent, "time"> & { readonly kind: string }): void {
    this.#since = STARTS_BY_EVENT[event.kind] ?? "change";
    this.#sinceNs = event.time;
    this.#firstOperation = this.#operations;
    this.#round += 1;
    this.#kinds.restart();
    this.waits?.restart(event.time);
    this.#declining.clear();
    this.#declined = undefined;
  }

  #invoke(event: TraceEvent): void {
    if (event.node >= this.#outside) return;
    const position = this.#operations++;
    this.#positions.set(event.operation, position);
    this.#kinds.invoke(event, position);
    this.waits?.invoke(event);
    const client = this.#client(event.node);
    client.open += 1;
    if (client.firstNs >= 0) return;
    client.firstNs = event.time;
    client.firstOperation = position;
  }

  #fail(event: TraceEvent): void {
    if (this.#isTimedOutRefusal?.(event)) this.#timingOut.add(event.name);
    const isRefusal = Object.hasOwn(this.#refusals, event.reason);
    // Operations that wait for their timeout hold locks. The conflicts with those belong to the same outage.
    const isOutage = isRefusal && this.#timingOut.has(event.name);
    this.#end(event, !isOutage && (isRefusal || event.reason === "mismatch"), isOutage);
  }

  /** `isOutage`: it was refused because the system cannot serve it, and not because the system declines it. */
  #end(event: TraceEvent, isAnswer: boolean, isOutage = false): void {
    if (event.node >= this.#outside) return;
    const position = this.#positions.get(event.operation) ?? -1;
    this.#positions.delete(event.operation);
    this.#kinds.end(event, position, isAnswer);
    const client = this.#client(event.node);
    client.open -= 1;
    this.waits?.end(event, isAnswer || (!isOutage && this.#declines(event)), isOutage);
    if (position < this.#firstOperation) client.openBefore -= 1;
    else if (isAnswer && client.answeredNs < 0) client.answeredNs = event.time;
    if (!isAnswer && position === client.firstOperation) client.gaveUp = true;
  }

  /** A store that has sold out declines updates, and is correct. One that has served none since the fault is not. */
  #declines({ kind, name: f, reason: error, time }: TraceEvent): boolean {
    if (kind !== "fail" || this.#isRead(f) || !this.#kinds.hasCompleted(f)) return false;
    const declined = this.#declining.get(f) ?? { f, error, fromNs: time, untilNs: time };
    this.#declining.set(f, declined);
    declined.untilNs = time;
    if (time - declined.fromNs > this.withinNs) this.#declined ??= declined;
    return true;
  }

  /** What is known of a client since the last fault; it begins anew with each. */
  #client(endpoint: number): Waiting {
    let client = this.#clients.get(endpoint);
    if (client === undefined) {
      client = { ...NO_ATTEMPT, round: -1, open: 0, openBefore: 0 };
      this.#clients.set(endpoint, client);
    }
    if (client.round === this.#round) return client;
    return Object.assign(client, NO_ATTEMPT, { round: this.#round, openBefore: client.open });
  }

  /** The clients that went on: they began something after the last fault, or are waiting still for what they began before. */
  #asked(): [endpoint: number, client: Waiting][] {
    const all = [...this.#clients.keys()].sort((a, b) => a - b).map((endpoint): [number, Waiting] => [endpoint, this.#client(endpoint)]);
    return all.filter(([, { firstNs, openBefore }]) => firstNs >= 0 || openBefore > 0);
  }

  /** Where the protocol does not guarantee every key, one that stops responding is only a warning. */
  #blockedKeyText(format: TimeFormat): string | undefined {
    const blocked = this.waits!.found.find(({ subject, attempts, untilNs }) => {
      const isUnserved = subject === "key" && untilNs === Infinity;
      return isUnserved && attempts.at(-1)!.startNs - attempts[0]!.startNs > this.withinNs;
    });
    if (blocked === undefined) return undefined;
    const { f, key, startNs } = blocked.attempts[0]!;
    const claim = `\`${f}\` operations on the key ${key} stalled`;
    return `${claim}: none of ${blocked.attempts.length} completed after ${format(startNs)}`;
  }

  #declinedText(format: TimeFormat): string | undefined {
    if (this.#declined === undefined) return undefined;
    const { f, error, fromNs, untilNs } = this.#declined;
    return (
      `no \`${f}\` succeeded between ${format(fromNs)} and ${format(untilNs)}, and \`progress\` counts the error ` +
      `\`${error}\` as a response; list it in the protocol's \`refusals\` if it is one, or else expect \`availability\``
    );
  }

  #sinceText(format: TimeFormat): string {
    if (this.#since === "start") return "the start of the run";
    if (this.#since === "change") return `the last change in the cluster (${format(this.#sinceNs)})`;
    return `the ${this.#since === "fault" ? "start" : "end"} of the last fault (${format(this.#sinceNs)})`;
  }
}

/** A `heal` counts through the faults that it ends, which may have had no effect. */
function isIdle({ name, data }: TraceEvent): boolean {
  return name === "heal" || (data as { readonly did?: boolean } | null)?.did === false;
}
