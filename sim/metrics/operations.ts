/** How many operations the clients began, and how they ended. */
import { getOrAdd } from "../data/maps.ts";
import { unknownOutcomeOf } from "../record/outcomes.ts";
import type { TraceEvent } from "../trace/event.ts";
import type { Invocation, MetricInfo, MetricMoment, MetricValues } from "./metric.ts";

export const operationMetrics = {
  "operations.invoked": { unit: "count", summary: "Operations that clients invoked." },
  "operations.ok": {
    unit: "count", isWelcome: true,
    counted: { things: "operations", that: "succeeded" },
    summary: "Operations that succeeded.",
  },
  "operations.mismatch": { unit: "count", summary: "Compare-and-set operations that failed because the value differed. They count as completed." },
  "operations.fail": {
    unit: "count", isHarmful: true,
    counted: { things: "operations", that: "failed with an error and had no effect" },
    summary: "Operations that failed with an error and had no effect. Excludes operations.mismatch and operations.refused.",
  },
  "operations.refused": { unit: "count", summary: "Operations rejected with a business error that the protocol declares, such as payment-refused. They count as completed, unless a timeout caused them." },
  "operations.info": {
    unit: "count", isHarmful: true,
    counted: { things: "operations with an unknown outcome" },
    summary: "Operations with an unknown outcome: they timed out, or were still pending at the end of the run.",
  },
  "operations.unserved": {
    unit: "count", isHarmful: true,
    counted: { things: "operations", that: "failed, timed out or were delayed" },
    summary:
      "Operations that failed, timed out, or took over 1s and four times the usual latency. An SLO's latency replaces " +
      "that deadline. Leaves out the warm-up.",
  },
  "operations.requests": { unit: "count", summary: "Requests that clients sent, including retries, redirects and hedged requests. For client programs, every message they sent." },
  "operations.retries": { unit: "count", summary: "Requests that clients retried after no response, or after a redirect without a target. Not measured for client programs." },
  "operations.redirects": { unit: "count", summary: "Requests that clients sent to follow a redirect. Not measured for client programs." },
  "operations.hedges": { unit: "count", summary: "Hedged requests: sent to a second node while the first request was still in flight. Not measured for client programs." },
  "operations.perSecond": { unit: "number", isWelcome: true, summary: "Throughput: completed operations (ok, mismatch or refused) per second of the measurement window." },
} as const satisfies Record<string, MetricInfo>;

/** Whether an operation's end is an answer: it happened, its comparison was false, or it was refused for a reason that the protocol declares. */
export function isAnswer({ kind, reason }: TraceEvent, refusals: { readonly [reason: string]: unknown } = {}): boolean {
  return kind === "ok" || (kind === "fail" && (reason === "mismatch" || Object.hasOwn(refusals, reason)));
}

type RequestKind = "first" | "hedges" | "redirects" | "retries";

/** What a client's request counts as. `invoked` is the event that began its operation. */
export function requestKind({ data, attempt, cause }: TraceEvent, invoked = Infinity): RequestKind {
  if ((data as { readonly hedge?: boolean } | null)?.hedge === true) return "hedges";
  if (attempt <= 1) return "first";
  return cause > invoked ? "redirects" : "retries";
}

/** Whether an earlier request of the same operation may take effect too. */
export const isRepeat = (kind: RequestKind): boolean => kind === "hedges" || kind === "retries";

const READ_ONLY: ReadonlySet<string> = new Set(["read", "get", "length", "peek", "poll"]);

/** Whether an operation of this name leaves the data unchanged. Operations of custom models count as writes. */
export const isReadOnly = (f: string): boolean => READ_ONLY.has(f);

/** By name alone, because a completion does not repeat its invocation's value. Every transaction counts as a write. */
export const kindOf = (f: string): "reads" | "writes" => (isReadOnly(f) ? "reads" : "writes");

/** The operations of one name. */
export interface Tally {
  invoked: number;
  completed: number;
  timedOut: number;
  /** With an unknown outcome that neither a timeout nor the end of the run caused. */
  unknown: number;
  /** With a business error that the protocol declares. */
  refused: number;
  /** The refusals since the last success. */
  lastRefusals?: { readonly count: number; readonly fromNs: number; readonly untilNs: number } | undefined;
}

export class Operations {
  /** By name of operation. */
  tallies = new Map<string, Tally>();
  invoked = 0;
  ok = 0;
  mismatch = 0;
  fail = 0;
  refused = 0;
  refusedAfterTimeout = 0;
  info = 0;
  requests = 0;
  retries = 0;
  redirects = 0;
  hedges = 0;
  /** The first end of an operation that counts against availability. */
  firstRefused: MetricMoment | undefined;

  /** Answered: ok, a comparison that was false, or a refusal that the protocol declares. */
  get answered(): number {
    return this.ok + this.mismatch + this.refused - this.refusedAfterTimeout;
  }

  /**
   * A client sends a request. A later attempt is a redirect if a reply caused it, and otherwise a retry.
   * Returns whether it is a retry or a hedge.
   */
  request(event: TraceEvent, invocation: Invocation | undefined): boolean {
    this.requests += 1;
    const kind = requestKind(event, invocation?.event);
    if (kind !== "first") this[kind] += 1;
    return isRepeat(kind);
  }

  tally(f: string): Tally {
    return getOrAdd(this.tallies, f, () => ({ invoked: 0, completed: 0, timedOut: 0, unknown: 0, refused: 0 }));
  }

  answer({ kind, name, reason, time }: TraceEvent): void {
    const tally = this.tally(name);
    const outcome = kind === "ok" ? kind : reason === "mismatch" ? reason : "refused";
    const { count = 0, fromNs = time } = tally.lastRefusals ?? {};
    this[outcome] += 1;
    tally.completed += 1;
    if (outcome === "refused") tally.refused += 1;
    tally.lastRefusals = outcome === "refused" ? { count: count + 1, fromNs, untilNs: time } : undefined;
  }

  /** It is counted as a refusal, and counts against availability. */
  refuseAfterTimeout(event: TraceEvent): void {
    this.answer(event);
    this.refusedAfterTimeout += 1;
  }

  refuse(event: TraceEvent): void {
    const outcome = event.kind === "info" ? unknownOutcomeOf(event.reason) : undefined;
    if (outcome === "timedOut" || outcome === "unknown") this.tally(event.name)[outcome] += 1;
    if (event.kind === "info") this.info += 1;
    else this.fail += 1;
    this.firstRefused ??= { event: event.id, timeNs: event.time };
  }

  report(values: MetricValues): void {
    values["operations.invoked"] = this.invoked;
    values["operations.ok"] = this.ok;
    values["operations.mismatch"] = this.mismatch;
    values["operations.fail"] = this.fail;
    values["operations.refused"] = this.refused;
    values["operations.info"] = this.info;
    values["operations.requests"] = this.requests;
    values["operations.retries"] = this.retries;
    values["operations.redirects"] = this.redirects;
    values["operations.hedges"] = this.hedges;
  }
}
