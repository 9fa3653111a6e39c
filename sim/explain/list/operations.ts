/**
 * The timeline's items for the clients' operations, such as "n1 acknowledges c1's write k1 = 1". They are listed only
 * for a script, or for a small run: one with at most `FEW_OPERATIONS`. A larger run's operations are only counted.
 */
import { MIN_OUTAGE_NS } from "../../metrics/outages/outage.ts";
import { formatDuration } from "../../text/units.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { describeEvent } from "../event.ts";
import { endpointName, isClient, type Names } from "../names.ts";
import { callText, transactionText } from "../steps/calls.ts";
import { structuredCall, structuredResult } from "../steps/structured.ts";
import { formatValue, isSameValue } from "../value.ts";
import { workloadSteps } from "../workload.ts";
import type { Declarations } from "./declared.ts";
import { FEW_OPERATIONS } from "./folds.ts";
import type { Moment } from "./moment.ts";

interface ListedOperation {
  readonly invocation: TraceEvent;
  /** Undefined while it is pending. */
  end?: TraceEvent;
  /** The node whose reply completed it. */
  responder?: number | undefined;
  /** That node crashed while its reply was in flight. */
  isResponderDown?: boolean;
  /** The consistency level that its request asked for. */
  level?: unknown;
}

export class OperationSteps {
  /** The number of the workload's operations, without those that client programs start themselves. */
  count = 0;
  /** The errors with which operations were refused. */
  readonly refusalErrors = new Set<string>();
  /** By the operation's number. Empty once there are too many to list. */
  readonly listed = new Map<number, ListedOperation>();
  /** The nodes that are down. `RunSteps` keeps it current. */
  readonly down = new Set<number>();
  readonly #names: Names;
  readonly #declarations: Declarations;
  /** Returns undefined for an event that does not belong to the workload. */
  readonly #workloadStepOf: ReturnType<typeof workloadSteps>;
  readonly #maxListed: number;

  /** `isScript`: all operations are listed, however many. */
  constructor(names: Names, declarations: Declarations, isScript: boolean) {
    this.#names = names;
    this.#declarations = declarations;
    this.#workloadStepOf = workloadSteps({ names });
    this.#maxListed = isScript ? Infinity : FEW_OPERATIONS;
  }

  /** Takes an operation's start or end. `responder`: the sender of the message that caused the event, if one did. */
  event(event: TraceEvent, responder: number | undefined): void {
    if (this.#workloadStepOf(event) === undefined) return;
    if (event.kind === "invoke") this.#onInvoke(event);
    else this.#onEnd(event, responder);
  }

  #onInvoke(event: TraceEvent): void {
    if (this.#declarations.ownOperations?.includes(event.name)) return;

    this.count += 1;
    if (this.count <= this.#maxListed) this.listed.set(event.operation, { invocation: { ...event } });
    else if (this.listed.size > 0) this.listed.clear();
  }

  #onEnd(event: TraceEvent, responder: number | undefined): void {
    const { kind, reason } = event;
    const isRefusal = kind === "fail" && Object.hasOwn(this.#declarations.refusals ?? {}, reason);
    if (isRefusal) this.refusalErrors.add(reason);

    // An operation that the end of the run interrupts stays pending.
    const operation = this.listed.get(event.operation);
    if (operation === undefined || reason === "end of run") return;
    operation.end = { ...event };
    operation.responder = responder;
    operation.isResponderDown = responder !== undefined && this.down.has(responder);
  }

  /** Takes a sent message. Only the client's request shows an operation's own consistency level. */
  send(event: TraceEvent): void {
    const operation = this.listed.get(event.operation);
    if (operation?.invocation.node === event.node) operation.level ??= Object(event.data).level;
  }

  /** Each operation's item is at its end, or at its start if it is pending. */
  steps(): Moment[] {
    return Array.from(this.listed.values(), (operation) => {
      const { time, id } = operation.end ?? operation.invocation;
      return { timeNs: time, event: id, kind: "node", effect: "operation", text: this.#textOf(operation) };
    });
  }

  #textOf({ invocation, end = invocation, responder, isResponderDown, level }: ListedOperation): string {
    // A responder that is down by now is named in a separate note.
    let text = describeOperation(invocation, end, isResponderDown ? undefined : responder, this.#names);

    const latencyNs = end.time - invocation.time;
    if (latencyNs > MIN_OUTAGE_NS) text += ` after ${formatDuration(latencyNs)}`;
    if (level !== undefined) text += ` (level ${String(level)})`;
    if (isResponderDown) text += ` (${endpointName(responder!, this.#names)} replied before it crashed)`;
    return text;
  }
}

/**
 * `n1 acknowledges c1's write k1 = 1`. `last` is the operation's completion, or else its invocation. `label` is a name
 * for a transaction.
 */
export function describeOperation(
  invocation: TraceEvent,
  last: TraceEvent,
  responder: number | undefined,
  names: Names,
  label?: string,
): string {
  const client = endpointName(last.node, names);
  const call = structuredCall(invocation) ?? callText(invocation);

  if (last.kind === "invoke") return `${client} starts its ${call}, which stays in progress`;
  if (last.kind === "info" && last.reason === "timeout") return `${client}'s ${call} times out`;
  if (last.kind === "info") return `${client}'s ${call} has an unknown outcome (${last.reason})`;
  if (last.kind !== "ok") return describeEvent(last, names);

  if (last.name === "txn") {
    const transaction = label ? `${label}, which` : "a transaction that";
    return `${client} commits ${transaction} ${transactionText(last.data)}`;
  }

  const node = responder === undefined || isClient(responder, names) ? undefined : endpointName(responder, names);
  const onlyEchoesInput = isSameValue(last.data, invocation.data) && last.name !== "read";
  if (onlyEchoesInput) {
    return node === undefined ? `${client}'s ${call} succeeds` : `${node} acknowledges ${client}'s ${call}`;
  }

  const value = structuredResult(last) ?? formatValue(last.data);
  const result = last.name === "send" ? `offset ${value}` : value;
  const source = node === undefined ? "" : ` from ${node}`;
  return `${client}'s ${call} returns ${result}${source}`;
}
