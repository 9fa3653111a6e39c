/**
 * Looks for a stall at the end of an aimed walk. Each client invokes a few operations. If one gets no response, all keep
 * working until that client and that kind of operation have had one, or the deadline of `progress` has passed.
 */
import { ms } from "../../kernel/time.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { AimedChecks } from "./checks.ts";
import type { AimedClient } from "./cluster.ts";
import type { Suspicion } from "./ending.ts";
import { idleClients, invoke } from "./moves/operations.ts";
import { MAX_END_STEPS } from "./settling.ts";
import type { Walker } from "./walker.ts";

/** The clients go on for so many deadlines, so that the scenario has operations on both sides of the deadline. */
const DEADLINES = 1.25;
/** Within one deadline, a client tries at least so often. */
const LEAST_TRIES = 40;

export function suspectStall(walker: Walker, { progressNs }: AimedChecks): Suspicion | undefined {
  const { walk, dice, cluster } = walker;
  const { timeout } = cluster.workload;
  const probe = new Probe(walker, progressNs);
  const lastStep = walk.steps + 4 * MAX_END_STEPS;
  let operationsLeft = cluster.clients.length * dice.whole(2, 4);
  let isOverdue = false;

  walk.onCompleted = (event) => probe.onCompleted(event);
  while (!walk.hasViolation && walk.steps < lastStep && !isOverdue) {
    const idle = idleClients(walker);
    const isSatisfied = (): boolean => operationsLeft <= 0 && probe.stalledForNs === undefined;
    if (isSatisfied() && idle.length === cluster.clients.length) break;

    for (const client of idle) {
      if (!isSatisfied() && probe.invokeIfDue(client)) operationsLeft -= 1;
    }

    const beforeNs = walk.nowNs;
    const hasArrived = walker.run(Math.min(walk.nowNs + timeout + ms(1), probe.nextDueNs), lastStep - walk.steps);
    // Virtual time is used up.
    if (hasArrived && walk.nowNs === beforeNs) break;
    isOverdue = (probe.stalledForNs ?? 0) > DEADLINES * progressNs + timeout;
  }
  walk.onCompleted = undefined;

  return isOverdue ? { check: "progress" } : undefined;
}

class Probe {
  readonly #walker: Walker;
  readonly #progressNs: number;
  readonly #startNs: number;
  /** By client, and by kind of operation: since when it has had no response. */
  readonly #unansweredSinceNs = new Map<AimedClient | string, number>();
  /** By client: when it may invoke its next operation. */
  readonly #dueNs = new Map<AimedClient, number>();

  constructor(walker: Walker, progressNs: number) {
    this.#walker = walker;
    this.#progressNs = progressNs;
    this.#startNs = walker.walk.nowNs;
  }

  /** Undefined if the last operation of every client and of every kind had a response. */
  get stalledForNs(): number | undefined {
    if (this.#unansweredSinceNs.size === 0) return undefined;
    return this.#walker.walk.nowNs - Math.min(...this.#unansweredSinceNs.values());
  }

  get nextDueNs(): number {
    const { nowNs } = this.#walker.walk;
    return Math.min(...[...this.#dueNs.values()].filter((dueNs) => dueNs > nowNs));
  }

  invokeIfDue(client: AimedClient): boolean {
    const { dice, walk } = this.#walker;
    if ((this.#dueNs.get(client) ?? 0) > walk.nowNs) return false;

    const unanswered = client.operations.filter(({ f }) => this.#unansweredSinceNs.has(f));
    return invoke(this.#walker, client, unanswered.length > 0 && dice.chance(0.6) ? dice.pick(unanswered) : {});
  }

  /** True if it was one of the probe's operations. */
  onCompleted({ kind, node, name, reason }: TraceEvent): boolean {
    const { walk, cluster, dice } = this.#walker;
    const client = cluster.clients.find(({ index }) => index === node - walk.world.nodes.length);
    if (client === undefined || !client.operations.some(({ f }) => f === name)) return false;

    const isRefusal = reason === "mismatch" || Object.hasOwn(cluster.template.protocol.refusals ?? {}, reason);
    const isResponse = kind === "ok" || (kind === "fail" && isRefusal);
    for (const key of [client, name]) {
      if (isResponse) this.#unansweredSinceNs.delete(key);
      else if (!this.#unansweredSinceNs.has(key)) this.#unansweredSinceNs.set(key, walk.nowNs);
    }

    // The pauses grow with the stall, so that a long deadline needs few operations.
    const waitedNs = isResponse ? (this.stalledForNs ?? 0) : walk.nowNs - this.#startNs;
    const pauseNs = Math.min(this.#progressNs / LEAST_TRIES, Math.max(cluster.hopNs, waitedNs / 4));
    this.#dueNs.set(client, Math.ceil(walk.nowNs + pauseNs * dice.between(0.5, 1.5)));
    return true;
  }
}
