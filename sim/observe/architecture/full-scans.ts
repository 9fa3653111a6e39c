/** Finds handlers whose last scan stopped at the default limit, so that they may never have seen the later rows. */
import { DEFAULT_SCAN_LIMIT, type ScanRange } from "../../protocol/parts/scan.ts";
import type { CallEnded, CallStarted, HandlerDoubt } from "../../trace/architecture.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { handlerOf, type ArchitectureChecks } from "./architecture-checks.ts";

export class FullScans {
  /** By handler and call. */
  readonly doubts = new Map<string, HandlerDoubt>();
  readonly #open = new Map<number, HandlerDoubt>();

  event({ name, data }: TraceEvent, { open }: ArchitectureChecks): void {
    if (name === "call.ended") return this.#onEnded(data as CallEnded);
    if (name !== "call.started") return;
    const { task, call, target, method, key, value } = data as CallStarted;
    if (method !== "scan" || (value as ScanRange | undefined)?.limit !== DEFAULT_SCAN_LIMIT || !open.has(task)) return;
    const handler = handlerOf(open.get(task)!.input);
    this.#open.set(call, { type: "fullScan", handler, name: `${target}.scan(${key})`, place: undefined });
  }

  #onEnded({ call, reply }: CallEnded): void {
    const doubt = this.#open.get(call);
    this.#open.delete(call);
    if (doubt === undefined || !Array.isArray(reply.value)) return;
    const id = `${doubt.handler} ${doubt.name}`;
    if (reply.value.length === DEFAULT_SCAN_LIMIT) this.doubts.set(id, { ...doubt, rows: reply.value.length });
    else this.doubts.delete(id);
  }
}
