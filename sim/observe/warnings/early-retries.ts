/** Notices that the default retry timeout, which suits one data centre, is too short for a scenario's distances. */
import { PassingMap } from "../../data/passing-map.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { median } from "../../kernel/distribution.ts";
import { ms } from "../../kernel/time.ts";
import { isProgram } from "../../runtime/program.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";

/** The one-way latency from which a link is a wide-area link. */
const WIDE_AREA_NS = ms(10);
const MIN_RETRIED = 3;
const MIN_SHARE = 0.01;

/** Undefined for a scenario that the warning cannot apply to. */
export function watchRetries({ world, protocol, hasDefaultRetry }: Scenario): EarlyRetries | undefined {
  const { network, workload, nodes } = world;
  if (hasDefaultRetry !== true || !workload.retry.enabled || isProgram(protocol.client)) return undefined;
  const exceptions = [...network.zones, ...network.links, ...(network.regions?.latencies ?? [])];
  const links = [network, workload.network, ...exceptions.map(({ link }) => link)];
  const isWide = links.some(({ latency }) => latency !== undefined && median(latency) >= WIDE_AREA_NS);
  return isWide ? new EarlyRetries(nodes.length, workload.retry.after) : undefined;
}

/** Counts from the first success, which ends the start-up, until the first fault or lost message. */
export class EarlyRetries implements TraceSink {
  readonly #nodes: number;
  readonly #afterNs: number;
  #phase: "starting" | "healthy" | "over" = "starting";
  /** The pending operations that have not been retried. */
  readonly #pending = new PassingMap<{ readonly invocation: number; sentNs: number }>();
  #invoked = 0;
  #retried = 0;

  constructor(nodes: number, afterNs: number) {
    this.#nodes = nodes;
    this.#afterNs = afterNs;
  }

  event(event: TraceEvent): void {
    const { kind, operation } = event;
    if (kind === "fault" || kind === "drop") this.#phase = "over";
    else if (kind === "ok" && this.#phase === "starting") this.#phase = "healthy";
    if (this.#phase !== "healthy") return;
    if (kind === "send" && event.node >= this.#nodes) this.#send(event);
    else if (kind === "ok" || kind === "fail" || kind === "info") this.#pending.delete(operation);
    else if (kind === "invoke") {
      this.#invoked += 1;
      this.#pending.set(operation, { invocation: event.id, sentNs: event.time });
    }
  }

  remarks(): Remark[] {
    if (this.#retried < Math.max(MIN_RETRIED, MIN_SHARE * this.#invoked)) return [];
    const figures = { retried: this.#retried, invoked: this.#invoked, afterNs: this.#afterNs };
    return [remark("clients.earlyRetries", "", figures)];
  }

  #send({ operation, time, cause, data }: TraceEvent): void {
    const pending = this.#pending.get(operation);
    if (pending === undefined || (data as { readonly hedge?: boolean } | null)?.hedge === true) return;
    // A redirect is caused by a response, which is later than the invocation.
    const hasTimedOut = cause <= pending.invocation && time - pending.sentNs >= this.#afterNs;
    pending.sentNs = time;
    if (!hasTimedOut) return;
    this.#retried += 1;
    this.#pending.delete(operation);
  }
}
