/**
 * Follows the operations that the user starts ("calls"), and describes what each client got. An "obstacle" is a
 * sentence about a fault that keeps an operation from completing, such as a partition.
 *
 * A plain client is the simulator's own, and each of its sends is one attempt. A client program (`hasPrograms`) is
 * the protocol's code, which chooses its nodes and retries by itself. An operation ends with `ok`, with `fail`, or
 * with `info` if its outcome is unknown.
 */
import { outcomeText } from "../../../sim/explain/figure/mechanism/words.ts";
import { roleName } from "../../../sim/explain/names.ts";
import { formatDuration } from "../../../sim/text/units.ts";
import { isSameValue } from "../../../sim/explain/value.ts";
import type { TraceEvent, TraceSink } from "../../../sim/trace/event.ts";
import type { World } from "../../../sim/world/world.ts";
import { isLeading } from "../../model/layout/roles.ts";
import type { Outcome } from "../wire.ts";
import { obstacleOf } from "../../../sim/observe/clients/obstacles.ts";
import { briefText } from "../../model/layout/plainText.ts";

/** A pending operation gets an explanation only after this time, because a store may respond despite a partition. */
const OVERDUE_NS = 50e6;

export interface Call {
  readonly invocation: TraceEvent;
  completion?: TraceEvent;
  /** The nodes that the client has sent it to, in order. */
  readonly contacted: number[];
  /** The role of the last of them at that time. */
  role?: string;
  /** Its role when it replied. */
  roleAtReply?: string;
  /** The obstacle when it was last sent, and when it ended without success. */
  whenSent?: string | undefined;
  whenEnded?: string | undefined;
  /** Whether the network lost the latest request or its reply. */
  isDropped?: boolean;
  /** Whether the latest attempt has a reply, and whether the one before it had none. */
  hasReply?: boolean;
  isRetried?: boolean;
  /** The node that the latest reply told the client to try. */
  redirectedTo?: string | undefined;
}

export class Calls implements TraceSink {
  readonly byOperation = new Map<number, Call>();
  /** Set while the user's operation is invoked. A client program also starts operations itself. */
  isInvoking = false;
  readonly #world: () => World;

  constructor(world: () => World) {
    this.#world = world;
  }

  event(event: TraceEvent): void {
    const { kind, operation } = event;
    if (kind === "invoke" && this.isInvoking) {
      this.byOperation.set(operation, { invocation: { ...event }, contacted: [] });
    }
    const call = this.byOperation.get(operation);
    if (call === undefined || call.completion !== undefined) return;

    const client = call.invocation.node;
    if (kind === "invoke") {
      if (this.#world().topology.hasPrograms) call.whenSent = obstacleNow(call, this.#world());
    } else if (kind === "send" && event.node === client && !this.#world().topology.hasPrograms) {
      // A plain client makes a new attempt. The messages of a client program are not followed.
      call.contacted.push(event.peer);
      call.role = roleOf(event.peer, this.#world());
      call.whenSent = obstacleNow(call, this.#world());
      call.isRetried = !call.hasReply;
      call.hasReply = false;
      call.isDropped = false;
    } else if (kind === "send" && event.peer === client && event.node === call.contacted.at(-1)) {
      call.roleAtReply = roleOf(event.node, this.#world());
    } else if (kind === "deliver" && event.node === client) {
      call.hasReply = true;
      call.redirectedTo = Object(event.data).to ?? undefined;
    } else if (kind === "drop" && event.reason === "loss" && [event.node, event.peer].includes(client)) {
      call.isDropped = !this.#world().topology.hasPrograms;
    } else if (kind === "ok" || kind === "fail" || kind === "info") {
      call.completion = { ...event };
      if (kind !== "ok") call.whenEnded = obstacleNow(call, this.#world());
    }
  }
}

const roleOf = (node: number, world: World): string => String(world.node(node).standing().role ?? "");

function obstacleNow({ invocation: { name: f, key, node }, contacted }: Call, world: World): string | undefined {
  return obstacleOf({ f, key, client: world.nameOf(node), at: world.nameOf(contacted.at(-1) ?? node) }, world);
}

/** Why the call is slow or did not succeed, if that is known. */
function reasonOf(call: Call, world: World): string | undefined {
  const { completion, whenSent, whenEnded, isDropped } = call;
  if (isDropped) return "The request or its reply was dropped.";
  const latest = completion === undefined ? obstacleNow(call, world) : whenEnded;
  // A client program retries, so an obstacle that has gone no longer explains its wait.
  if (completion === undefined && world.topology.hasPrograms) return latest;
  // The fault began after the request was sent.
  if (whenEnded && !whenSent) return `When it ended: ${whenEnded}`;
  return latest ?? (whenSent && `When it was sent: ${whenSent}`);
}

const sentences = (...parts: readonly (string | false | undefined)[]): string => parts.filter(Boolean).join(" ");

/** Why a redirect ended the operation. */
function redirectText({ redirectedTo, role = "", roleAtReply = "" }: Call, node: string, world: World): string {
  if (isLeading(role) && !isLeading(roleAtReply)) return `${node} stepped down before it could answer.`;

  const decliner = roleAtReply ? `${node} (${roleName(roleAtReply, world.protocol)})` : node;
  if (redirectedTo === undefined) return `${decliner} cannot serve the request, and knows no node that can.`;
  return `${decliner} redirected the request to ${redirectedTo}, but the client had no attempts left.`;
}

/** What the client got, or is still waiting for, with the reason. */
export function outcomeOf(call: Call, world: World): Outcome {
  const { invocation, completion, contacted, role = "" } = call;
  const first = world.nameOf(contacted[0] ?? invocation.node);
  const last = world.nameOf(contacted.at(-1) ?? invocation.node);
  const title = isLeading(role) ? `, the ${roleName(role, world.protocol)}` : "";
  const route = first !== last && `The client ${call.isRetried ? "retried at" : "was redirected to"} ${last}${title}.`;

  if (completion?.kind === "ok") {
    const took = `It took ${formatDuration(completion.time - invocation.time)}.`;
    const delay = world.topology.hasPrograms && reasonOf(call, world);
    return { state: "ok", text: resultText(invocation, completion), why: sentences(route, took, delay) };
  }

  const obstacle = reasonOf(call, world);
  const why = sentences(route, obstacle);
  if (completion === undefined) {
    return { state: "pending", text: "waiting…", why: world.now - invocation.time > OVERDUE_NS ? why : "" };
  }

  const { kind, reason } = completion;
  // A compare-and-set whose comparison failed was still served.
  if (reason === "mismatch") return { state: "ok", text: "compare-and-set failed" };
  // `refusals` has the protocol's explanation for each of its reasons to fail.
  const { refusals = {} } = world.protocol;
  const refusal = Object.hasOwn(refusals, reason) && refusals[reason];
  const times = { sentNs: invocation.time, endNs: completion.time, endEvent: completion.id };
  // A node that knows no other also ends the operation with a redirect.
  const error = reason === "redirected" && call.redirectedTo === undefined ? "declined" : reason;
  const text = outcomeText({ ...times, fate: kind === "fail" ? "failed" : "timedOut", error });
  if (kind === "fail") return { state: "failed", text, why: sentences(route, obstacle ?? refusal) };

  const redirect = reason === "redirected" && redirectText(call, last, world);
  // An operation without an argument, such as a read, gets no warning about its effect.
  const warning = invocation.data !== null && "The client cannot tell whether it took effect.";
  return { state: "unknown", text, why: sentences(why, redirect, warning) };
}

export const valueText = (value: unknown): string => ((value ?? null) === null ? "empty" : briefText(value, 40));

function resultText({ name, data: input }: TraceEvent, { data: output }: TraceEvent): string {
  if (name === "write") return `wrote ${valueText(input)}`;
  if (name === "read") return `read ${valueText(output)}`;
  if (name === "dequeue") return output === null ? "received nothing" : `received ${valueText(output)}`;
  if (name === "send" && typeof output === "number") return `sent ${valueText(input)}`;

  const omitsInput = input === null || name === "txn" || (typeof input === "object" && !Array.isArray(input));
  const call = omitsInput ? name : `${name} ${valueText(input)}`;
  return output === null || isSameValue(input, output) ? `${call} ok` : `${call} → ${valueText(output)}`;
}
