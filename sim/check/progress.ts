/**
 * Progress: after the last fault has ended, every client that goes on gets an operation answered that it began after that
 * moment, and so does every kind of operation. Neither may have a lasting stall later.
 * Needs only the events of faults and operations.
 */
import type { TraceEvent, TraceSink } from "../trace/event.ts";
import type { TimeFormat } from "./convergence.ts";
import { LONG_WAIT_NS, ProgressByKind, type Attempts } from "./progress-by-kind.ts";
import { Stalls } from "./progress-stalls.ts";
import type { Verdict } from "./verdict.ts";
import { count, secondsText } from "./words.ts";
import { ProgressByKey } from "./progress-by-key.ts";

const NS_PER_MS = 1_000_000;
const OF_OPERATIONS: ReadonlySet<string> = new Set(["invoke", "ok", "fail", "info"]);

/** One client since the last moment at which a fault began or ended. */
interface Waiting {
  /** Of which moment this speaks. */
  round: number;
  /** Operations that are pending now, and those among them that had begun before that moment. */
  open: number;
  openBefore: number;
  /** Its first operation after that moment: when it began, with which event; -1 where there is none. */
  firstNs: number;
  firstEvent: number;
  firstOperation: number;
  /** That operation has ended without an answer. */
  gaveUp: boolean;
  /** When that operation got a prompt error, or else -1. */
  errorNs: number;
  /** Until `answeredNs`: when an attempt last ended without an answer, and since when it has had an operation open. */
  failedNs: number;
  busySinceNs: number;
  /** How many operations it has started since that moment. */
  tries: number;
  /** When it first had an operation answered that had begun after that moment; -1 where it had none. */
  answeredNs: number;
  /** Its last answer, and the last one before `answeredNs`; -1 where there was none. */
  lastNs: number;
  lastBeforeNs: number;
}

const NO_ATTEMPT = {
  firstNs: -1, firstEvent: -1, firstOperation: -1, gaveUp: false, errorNs: -1, tries: 0, answeredNs: -1,
  failedNs: -1, busySinceNs: -1,
};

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
  readonly isScripted?: boolean;
  /** Whether the protocol guarantees every key under this run's faults. If not, a blocked key is only a warning. */
  readonly servesEveryKey?: () => boolean;
  readonly isRead?: (f: string) => boolean;
}

/** A "change" in the cluster is neither the start nor the end of a fault, such as a backlog that has drained. */
type ProgressStart = "fault" | "faultEnd" | "change";

const STARTS_BY_EVENT: { readonly [kind: string]: ProgressStart } = {
  fault: "fault", crash: "fault", pause: "fault", faultEnd: "faultEnd", boot: "faultEnd", resume: "faultEnd",
};

/** How a client fared: it got on, or not in time, or nobody can say. */
type Fate = "on" | "late" | "open";

/** The moment from which clients must get on: the last at which a fault ended, or began that stays. */
export class Progress implements TraceSink {
  readonly takesRoutine = false;
  #sinceNs = 0;
  #sinceEvent = -1;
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
  readonly #keys = new ProgressByKey();
  readonly #servesEveryKey: () => boolean;
  readonly #clientStalls: Stalls<number>;
  readonly #kindStalls: Stalls<string>;
  readonly #isScripted: boolean;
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
    const { refusals = {}, outside = Infinity, ownOperations = [], isScripted = false, isRead = () => false } = options;
    this.#clientStalls = new Stalls(isRead);
    this.#kindStalls = new Stalls(isRead);
    this.#servesEveryKey = options.servesEveryKey ?? (() => false);
    this.#isScripted = isScripted;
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

  /** At the run's end, or with `isInterim` at a change in the cluster. `clientOf`: an endpoint's name. */
  verdict(withinNs: number, endNs: number, clientOf: (endpoint: number) => string, format: TimeFormat = secondsText,
    isInterim = false): Verdict {
    const endName = isInterim ? "the next change in the cluster" : "the end of the run";
    // A load may pause between two faults. A failure before the deadline then says nothing about the time after it.
    const mayBeIdle = isInterim && !this.#isScripted;
    const asked = this.#asked();
    const base = { consistency: "progress", model: "clients", algorithm: "first answers", operations: this.#operations, explored: asked.length };
    const fates = asked.map(([, client]) =>
      mayBeIdle && !this.#wasTryingWhenDue(client, withinNs) ? "open" : this.#fate(client, withinNs, endNs));
    const isShort = this.#sinceNs + withinNs > endNs;
    const late = asked.filter((_, index) => fates[index] === "late");
    const sentence = { withinNs, endNs, format, endName };
    if (this.#isBriefRefusal(late.map(([, client]) => client), withinNs)) {
      const [endpoint, { errorNs }] = late[0]!;
      const refusal = `its operation failed at ${format(errorNs)}, and the script ends soon after`;
      const detail = `${clientOf(endpoint)} may have recovered: ${refusal} (to decide it, add a later operation)`;
      return { ...base, verdict: "unknown", detail };
    }
    if (late.length > 0) return { ...base, verdict: "fail", ...this.#failure(late, sentence, clientOf) };
    const stalled = this.#kinds.stalled(withinNs, endNs);
    const hasStoppedTrying = mayBeIdle && stalled !== undefined && stalled.failedNs >= 0 &&
      stalled.failedNs < this.#countedFrom(stalled.firstNs) + withinNs;
    if (stalled !== undefined && !hasStoppedTrying && this.#countedFrom(stalled.firstNs) + withinNs <= endNs)
      return { ...base, verdict: "fail", ...this.#stall(stalled, sentence) };
    const relapse = this.#relapse(sentence, clientOf);
    if (relapse !== undefined) return { ...base, verdict: "fail", ...relapse };
    const blocked = this.#blockedKey(sentence) ?? this.#blockedKeys(sentence);
    if (blocked?.failure !== undefined && this.#servesEveryKey()) return { ...base, verdict: "fail", ...blocked };
    const since = this.#sinceText(format);
    if (asked.length === 0) return { ...base, verdict: "unknown", detail: `no client started an operation after ${since}` };
    const untried = asked.find(([, client]) => this.#hasTriedOnce(client));
    if (untried !== undefined) {
      const attempt = `its only attempt after ${since} failed at ${format(untried[1].errorNs)}`;
      const detail = `${clientOf(untried[0])} may have recovered: ${attempt} (to decide it, raise the rate)`;
      return { ...base, verdict: "unknown", detail };
    }
    const redirected = this.#kinds.onlyRedirected;
    if (redirected !== undefined) {
      const detail = `every \`${redirected}\` after ${since} was redirected, and not retried (to decide it, allow retries)`;
      return { ...base, verdict: "unknown", detail };
    }
    const isFailing = stalled !== undefined || asked.some(([, { gaveUp }], index) => gaveUp && fates[index] === "open");
    if (isFailing || !fates.includes("on") || (isShort && fates.includes("open"))) {
      const detail = `the run ended at ${format(endNs)}, before every client had had ${format(withinNs)} to complete an operation after ${since}`;
      return { ...base, verdict: "unknown", detail };
    }
    return { ...base, verdict: "pass", ...this.#pass(sentence, blocked?.detail) };
  }

  /** `blockedKeys` describes the keys that may have stalled, which is only a warning here. */
  #pass(sentence: Sentence, blockedKeys: string | undefined): Pick<Verdict, "evidence" | "detail"> {
    const { endNs, format } = sentence;
    const asked = this.#asked();
    const since = this.#sinceText(format);
    const tookNs = Math.max(0, ...asked.map(([, { answeredNs }]) => answeredNs - this.#sinceNs));
    const wholeMs = Math.ceil(tookNs / NS_PER_MS) * NS_PER_MS;
    const idle = this.#clients.size - asked.length;
    const abandoned = this.#kinds.abandoned(this.#ownOperations);
    const gap = abandoned && `no \`${abandoned}\` was attempted after that, although they were common before`;
    const warning = blockedKeys ?? this.#declined(sentence);
    const evidence = { count: asked.length, noun: "client", gap, warning };
    const who = idle > 0 ? "every active client" : "every client";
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
  restart(event: Pick<TraceEvent, "id" | "time"> & { readonly kind: string }): void {
    this.#since = STARTS_BY_EVENT[event.kind] ?? "change";
    this.#sinceNs = event.time;
    this.#sinceEvent = event.id;
    this.#firstOperation = this.#operations;
    this.#round += 1;
    this.#kinds.restart(event.time);
    this.#clientStalls.restart();
    this.#kindStalls.restart();
    this.#keys.restart();
  }

  #invoke(event: TraceEvent): void {
    if (event.node >= this.#outside) return;
    const position = this.#operations++;
    this.#positions.set(event.operation, position);
    this.#kinds.invoke(event, position);
    this.#keys.invoke(event, position);
    this.#clientStalls.invoke(event.node, event);
    this.#kindStalls.invoke(event.name, event);
    const client = this.#client(event.node);
    if (client.open === 0 && client.answeredNs < 0) client.busySinceNs = event.time;
    client.open += 1;
    client.tries += 1;
    if (client.firstNs >= 0) return;
    client.firstNs = event.time;
    client.firstEvent = event.id;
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
    if (position < this.#firstOperation) client.openBefore -= 1;
    else {
      this.#clientStalls.end(event.node, event, isAnswer, isOutage);
      this.#keys.end(event, position);
      this.#kindStalls.end(event.name, event, isAnswer, isOutage);
    }
    if (!isAnswer && position === client.firstOperation) {
      client.gaveUp = true;
      if (event.reason !== "timeout" && event.time - client.firstNs < LONG_WAIT_NS) client.errorNs = event.time;
    }
    if (!isAnswer && client.answeredNs < 0) client.failedNs = event.time;
    if (!isAnswer) return;
    if (client.answeredNs < 0) {
      if (position >= this.#firstOperation) client.answeredNs = event.time;
      else client.lastBeforeNs = event.time;
    }
    client.lastNs = event.time;
  }

  /** What is known of a client since the last fault; it begins anew with each. */
  #client(endpoint: number): Waiting {
    let client = this.#clients.get(endpoint);
    if (client === undefined) {
      client = { ...NO_ATTEMPT, round: -1, open: 0, openBefore: 0, lastNs: -1, lastBeforeNs: -1 };
      this.#clients.set(endpoint, client);
    }
    if (client.round === this.#round) return client;
    const { open, lastNs } = client;
    return Object.assign(client, NO_ATTEMPT, { round: this.#round, openBefore: open, lastBeforeNs: lastNs });
  }

  /** The clients that went on: they began something after the last fault, or are waiting still for what they began before. */
  #asked(): [endpoint: number, client: Waiting][] {
    const all = [...this.#clients.keys()].sort((a, b) => a - b).map((endpoint): [number, Waiting] => [endpoint, this.#client(endpoint)]);
    return all.filter(([, { firstNs, openBefore }]) => firstNs >= 0 || openBefore > 0);
  }

  /** One prompt error, as on a connection to a former primary, is no stall if other clients were served afterwards. */
  #hasTriedOnce({ errorNs, tries }: Waiting): boolean {
    if (errorNs < 0 || tries > 1 || this.#isScripted) return false;
    return [...this.#clients.values()].some(({ lastNs }) => lastNs > errorNs);
  }

  /** A script that ends right after a prompt error shows no stall: a correct system also refuses during a handover. */
  #isBriefRefusal(late: readonly Waiting[], withinNs: number): boolean {
    const briefNs = Math.min(LONG_WAIT_NS, withinNs);
    const isRefusedAtEnd = ({ errorNs, answeredNs, open, firstNs }: Waiting): boolean =>
      errorNs >= 0 && answeredNs < 0 && open === 0 && this.#lastOperationNs - firstNs < briefNs;
    return this.#isScripted && late.length > 0 && late.every(isRefusedAtEnd);
  }

  /** Whether an operation was open at the client's deadline, or failed after it. */
  #wasTryingWhenDue({ firstNs, answeredNs, failedNs, busySinceNs, open }: Waiting, withinNs: number): boolean {
    const dueNs = this.#countedFrom(firstNs) + withinNs;
    const wasBusy = answeredNs >= 0 || open > 0;
    return failedNs >= dueNs || (wasBusy && busySinceNs <= dueNs);
  }

  #fate(client: Waiting, withinNs: number, endNs: number): Fate {
    if (this.#hasTriedOnce(client)) return "open";
    const { firstNs, answeredNs, gaveUp } = client;
    const waitsSinceNs = Math.max(this.#sinceNs, firstNs);
    if (answeredNs >= 0) return answeredNs - waitsSinceNs <= withinNs ? "on" : "late";
    if (waitsSinceNs + withinNs <= endNs) return "late";
    return gaveUp && this.#countedFrom(firstNs) + withinNs <= endNs ? "late" : "open";
  }

  /** The deadline of a running workload counts from the last fault, and that of a late starter from its first attempt. */
  #countedFrom(firstNs: number): number {
    return this.#isScripted || firstNs - this.#sinceNs >= LONG_WAIT_NS ? firstNs : this.#sinceNs;
  }

  #relapse(
    { withinNs, endNs, format }: Sentence,
    clientOf: (endpoint: number) => string,
  ): Pick<Verdict, "detail" | "failure"> | undefined {
    const stall = this.#clientStalls.exceeding(withinNs, endNs) ?? this.#kindStalls.exceeding(withinNs, endNs);
    if (stall === undefined) return undefined;
    const { key, fromNs, untilNs, event, failures } = stall;
    const isClient = typeof key === "number";
    const claim = isClient
      ? `${clientOf(key)} stalled: it completed no operation`
      : `\`${key}\` operations stalled: none completed`;
    const period = `between ${format(fromNs)} and ${format(untilNs)}`;
    const failed = failures === 0 ? "" : `, and ${count(failures, "attempt")} failed or timed out`;
    const detail = `${claim} ${period}${failed}; the limit is ${format(withinNs)}`;
    return { detail, failure: { key: "", symptom: isClient ? "client" : key, operations: [], event, time: fromNs } };
  }

  /** Without `failure` if too few keys were tried again to be sure. */
  #blockedKeys({ withinNs, format }: Sentence): Pick<Verdict, "detail" | "failure"> | undefined {
    const blocked = this.#keys.blockedTogether(this.#sinceNs, withinNs);
    if (blocked === undefined) return undefined;
    const { first: { key, event, fromNs }, keys, timeouts, isProven } = blocked;
    const detail = `operations on ${count(keys, "key")}, such as ${key}, ${isProven ? "" : "may have "}stalled: ` +
      `${count(timeouts, "attempt")} timed out after the limit of ${format(withinNs)}, ` +
      "and none of those keys responded again";
    if (!isProven) return { detail: `${detail} (to decide it, use fewer keys or a longer run)` };
    return { detail, failure: { key, symptom: "key", operations: [], event, time: fromNs } };
  }

  #blockedKey({ withinNs, format }: Sentence): Pick<Verdict, "detail" | "failure"> | undefined {
    const blocked = this.#keys.blocked(withinNs);
    if (blocked === undefined) return undefined;
    const { key, fromNs, event, timeouts } = blocked;
    const detail = `operations on the key ${key} stalled: none completed after ${format(fromNs)}, ` +
      `and ${count(timeouts, "attempt")} timed out; the limit is ${format(withinNs)}`;
    return { detail, failure: { key, symptom: "key", operations: [], event, time: fromNs } };
  }

  #declined({ withinNs, endNs, format }: Sentence): string | undefined {
    const stall = this.#kindStalls.exceeding(withinNs, endNs, true);
    if (stall === undefined) return undefined;
    const period = `between ${format(stall.fromNs)} and ${format(stall.untilNs)}`;
    return (
      `no \`${stall.key}\` succeeded ${period}, and \`progress\` counts the error \`${stall.refusal}\` ` +
      "as a response; list it in the protocol's `refusals` if it is one, or else expect `availability`"
    );
  }

  /** The client that fared worst, in a sentence: one without an answer, else the one that waited longest. */
  #failure(late: readonly [number, Waiting][], { withinNs, endNs, format, endName }: Sentence,
    clientOf: (endpoint: number) => string): Pick<Verdict, "detail" | "failure"> {
    const until = ({ answeredNs }: Waiting): number => (answeredNs < 0 ? Infinity : answeredNs);
    const [endpoint, client] = late.reduce((worst, other) => (until(other[1]) > until(worst[1]) ? other : worst));
    const { firstEvent, firstNs, answeredNs, lastBeforeNs } = client;
    const at = (ns: number): string => format(ns, [this.#sinceNs, answeredNs, lastBeforeNs, endNs]);
    const before = lastBeforeNs < 0 ? "It had not completed one before" : `Its previous one completed at ${at(lastBeforeNs)}`;
    const others = late.length === 1 ? "" : ` ${count(late.length - 1, "other client")} also missed the limit.`;
    const end = answeredNs < 0 ? `${endName} (${at(endNs)})` : at(answeredNs);
    const detail = `${clientOf(endpoint)} stalled: it completed no new operation between ${this.#sinceText(at)} and ${end}; the limit is ${format(withinNs)}. ${before}.${others}`;
    const isFirst = firstEvent >= 0;
    const [event, time] = isFirst ? [firstEvent, firstNs] : [this.#sinceEvent, this.#sinceNs];
    return { detail, failure: { key: "", symptom: "client", operations: [], event, time } };
  }

  #stall({ f, firstNs, firstEvent, completedNs, count: attempts }: Attempts,
    { withinNs, endNs, format, endName }: Sentence): Pick<Verdict, "detail" | "failure"> {
    const end = completedNs < 0 ? `${endName} (${format(endNs)}), in ${count(attempts, "attempt")}` : format(completedNs);
    const detail = `\`${f}\` operations stalled: none completed between ${this.#sinceText(format)} and ${end}; the limit is ${format(withinNs)}`;
    return { detail, failure: { key: "", symptom: f, operations: [], event: firstEvent, time: firstNs } };
  }

  #sinceText(format: TimeFormat): string {
    if (this.#since === "start") return "the start of the run";
    if (this.#since === "change") return `the last change in the cluster (${format(this.#sinceNs)})`;
    return `the ${this.#since === "fault" ? "start" : "end"} of the last fault (${format(this.#sinceNs)})`;
  }
}

/** What the sentence about a failure needs. */
interface Sentence {
  readonly withinNs: number;
  readonly endNs: number;
  readonly format: TimeFormat;
  /** What happened at `endNs`. */
  readonly endName: string;
}

/** A `heal` counts through the faults that it ends, which may have had no effect. */
function isIdle({ name, data }: TraceEvent): boolean {
  return name === "heal" || (data as { readonly did?: boolean } | null)?.did === false;
}
