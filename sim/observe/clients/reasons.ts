/**
 * Notes why operations wait or fail. While an operation is pending, it collects two lists:
 *
 * - attempts: what became of each request (its "fate"), such as 500 ms at n1, which was down, and then 20 ms at n2,
 *   which redirected it;
 * - samples: the obstacle that the cluster's state showed from time to time (see obstacles.ts).
 *
 * They are kept only if the operation fails or is slow. record/reasons.ts then picks the main reason from them.
 * A row is an operation's index in the run's log of operations.
 */
import type { OutageFloors } from "../../metrics/outages/outage.ts";
import { FateLog } from "../../record/operations.ts";
import {
  declaredReasons,
  mainReason,
  type AttemptFate,
  type DeclaredReason,
  type Waiting,
} from "../../record/reasons.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { World } from "../../world/world.ts";
import { reasonFor } from "./obstacles.ts";

/** A sample may examine every pair of nodes, so a large cluster gets fewer. */
const MAX_PAIRS_EXAMINED = 2_000_000;
const MAX_SAMPLES = 20_000;
/** In each round, this many of the waiting operations are sampled although they are not due. */
const EXTRA_SAMPLES_PER_ROUND = 4;
const FATE_BY_DROP_REASON: { readonly [reason: string]: AttemptFate } = { down: "down", cut: "partitioned" };

interface PendingOperation extends Waiting {
  readonly operation: number;
  readonly row: number;
  /** The receiver of its latest request, or else its client. */
  target: number;
  /** The number of its current attempt, what has become of that so far, and when it began. */
  attempt: number;
  fate: AttemptFate | undefined;
  sentNs: number;
  sampledNs: number;
}

export class Reasons implements TraceSink {
  readonly takesAnnotations = false;
  /** By row, for the operations that failed or were slow. */
  readonly waits = new Map<number, Waiting>();
  /** By row: the error with which an operation failed. */
  readonly errors = new Map<number, string>();
  /** Whether a partition has dropped any message. */
  dropsAtPartition = false;
  /** The caller sets this to the log of the run's metrics, which get each event before this sink does. */
  log = new FateLog();

  /** The shortest outages that count: usually 100 ms (`totalNs`) and one second (`partialNs`). */
  readonly #floors: OutageFloors;
  readonly #world: () => World;
  /** By operation, with the one that was sampled longest ago first. */
  readonly #pending = new Map<number, PendingOperation>();
  #nextRoundNs = 0;
  #sampleCount = 0;
  #hasSeenFault = false;

  constructor(world: () => World, floors: OutageFloors) {
    this.#floors = floors;
    this.#world = world;
  }

  /** The reason that accounts for most of these operations' waiting. */
  mainReasonOf(rows: readonly number[], limits?: Parameters<typeof mainReason>[1]): ReturnType<typeof mainReason> {
    return mainReason(this.#waitsOf(rows), limits);
  }

  /** Every obstacle that was sampled while these operations waited. */
  declared(rows: readonly number[]): DeclaredReason[] {
    return declaredReasons(this.#waitsOf(rows));
  }

  event(event: TraceEvent): void {
    const { kind, operation, time } = event;
    if (time >= this.#nextRoundNs) this.#sampleRound(time);
    if (kind === "fault" || kind === "packetLoss") this.#hasSeenFault = true;
    if (kind === "drop" && event.reason === "cut") this.dropsAtPartition = true;
    if (operation < 0) return;

    if (kind === "invoke") this.#begin(event);
    const pending = this.#pending.get(operation);
    if (pending === undefined) return;

    if (kind === "ok" || kind === "fail" || kind === "info") {
      this.#end(pending, event);
    } else if (!this.#world().topology.hasPrograms) {
      // A client program's messages are not followed: they may go to several nodes at once, and carry other operations.
      this.#followMessage(pending, event);
    }
  }

  #waitsOf(rows: readonly number[]): Waiting[] {
    return rows.flatMap((row) => this.waits.get(row) ?? []);
  }

  #begin({ operation, node, time }: TraceEvent): void {
    const row = this.log.pendingRow(operation);
    if (row === undefined) return;
    this.#pending.set(operation, {
      operation,
      row,
      target: node,
      attempt: 0,
      fate: undefined,
      sentNs: time,
      sampledNs: time,
      attempts: [],
      samples: [],
    });
  }

  #end(pending: PendingOperation, { operation, time, reason }: TraceEvent): void {
    const { row } = pending;
    this.#pending.delete(operation);
    const hasFailed = !this.log.isCompleted(row);
    if (!hasFailed && this.log.waitOf(row) < this.#floors.totalNs) return;

    this.#endAttempt(pending, time);
    if (hasFailed || this.log.late.has(row)) this.#sample(pending, time);

    const hasError = hasFailed && reason !== "end of run" && reason !== "timeout";
    if (hasError) this.errors.set(row, reason);
    this.waits.set(row, pending);
  }

  #followMessage(pending: PendingOperation, event: TraceEvent): void {
    const { kind, node, peer, attempt, time, reason } = event;
    const client = this.log.clients[pending.row]!;
    if (kind === "send" && node === client) {
      this.#endAttempt(pending, time);
      pending.target = peer;
      pending.attempt = attempt;
      pending.fate = this.#isPaused(peer) ? "paused" : undefined;
      return;
    }

    const isOfCurrentAttempt = (node === client || peer === client) && attempt === pending.attempt;
    if (!isOfCurrentAttempt || pending.fate === "paused") return;

    if (kind === "packetLoss" && reason === "cut") {
      pending.fate = "partitioned";
    } else if (kind === "drop") {
      pending.fate = FATE_BY_DROP_REASON[reason] ?? "dropped";
    } else if (kind === "deliver" && peer === client) {
      pending.fate = "unanswered";
    } else if (kind === "send") {
      // This is the reply. A node that held a request for long has explained nothing by redirecting it in the end.
      const isPrompt = time - pending.sentNs < this.#floors.totalNs;
      pending.fate = Object(event.data).type === "redirect" && isPrompt ? "redirected" : undefined;
    }
  }

  /** Attempts with the same fate at the same node share one entry, which sums their times. */
  #endAttempt(pending: PendingOperation, nowNs: number): void {
    const { attempts, target, sentNs } = pending;
    const ns = nowNs - sentNs;
    if (ns === 0) return;

    const isUnanswered = pending.fate === undefined || pending.fate === "unanswered";
    const fate = isUnanswered && this.#isPaused(target) ? "paused" : pending.fate;
    const node = this.#world().nameOf(target);

    const index = attempts.findIndex((earlier) => earlier.fate === fate && earlier.node === node);
    if (index < 0) attempts.push({ fate, node, ns, atNs: sentNs });
    else attempts[index] = { ...attempts[index]!, ns: ns + attempts[index]!.ns };
    pending.sentNs = nowNs;
  }

  #isPaused(endpoint: number): boolean {
    const node = this.#world().nodes[endpoint];
    return node !== undefined && node.isUp && !node.isRunning;
  }

  /** Runs every 100 ms. An operation is due after waiting 100 ms and after a second. The others are sampled in turn. */
  #sampleRound(nowNs: number): void {
    const { totalNs, partialNs } = this.#floors;
    const lastRoundNs = this.#nextRoundNs - totalNs;
    this.#nextRoundNs = nowNs + totalNs;
    const isSinceLastRound = (timeNs: number): boolean => lastRoundNs < timeNs && timeNs <= nowNs;

    let extraSamplesLeft = EXTRA_SAMPLES_PER_ROUND;
    for (const [operation, pending] of Array.from(this.#pending)) {
      const waitingSinceNs = this.log.duesNs.get(pending.row) ?? this.log.startsNs[pending.row]!;
      if (nowNs < waitingSinceNs + totalNs) continue;

      const isDue = isSinceLastRound(waitingSinceNs + totalNs) || isSinceLastRound(waitingSinceNs + partialNs);
      if (!isDue) {
        if (extraSamplesLeft === 0) continue;
        extraSamplesLeft -= 1;
      }

      this.#sample(pending, nowNs);
      // Moves it to the end of the map.
      this.#pending.delete(operation);
      this.#pending.set(operation, pending);
    }
  }

  #sample(pending: PendingOperation, nowNs: number): void {
    const world = this.#world();
    const nodeCount = world.nodes.length;
    const maxSamples = Math.min(MAX_SAMPLES, MAX_PAIRS_EXAMINED / nodeCount / nodeCount);
    if (!this.#hasSeenFault || this.#sampleCount >= maxSamples) return;
    this.#sampleCount += 1;

    const { log } = this;
    const { row, operation, target } = pending;
    const client = world.nameOf(log.clients[row]!);
    const described = { f: log.names[row]!, key: log.keys[row]!, client, operation, at: world.nameOf(target) };
    const reason = reasonFor(described, world);
    pending.samples.push({ reason, atNs: nowNs, ns: Math.max(1, nowNs - pending.sampledNs) });
    pending.sampledNs = nowNs;
  }
}
