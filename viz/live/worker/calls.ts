/** Follows the operations that the user starts, and words what each client got. */
import { formatDuration } from "../../../sim/explain/units.ts";
import { formatValue, isSameValue } from "../../../sim/explain/value.ts";
import { declaredQuorums } from "../../../sim/run/cluster-view.ts";
import type { TraceEvent, TraceSink } from "../../../sim/trace/event.ts";
import type { World } from "../../../sim/world/world.ts";
import { isLeading } from "../../model/layout/roles.ts";
import type { Outcome } from "../wire.ts";

/** Until then a pending operation needs no explanation: a store may respond despite a partition. */
const OVERDUE_NS = 50e6;

export interface Call {
  readonly invocation: TraceEvent;
  completion?: TraceEvent;
  /** The nodes that the client has sent it to, in order. */
  readonly contacted: number[];
  /** The role of the last of them at that time. */
  role?: string;
  /** What stood in its way at the last of them. */
  obstacle?: Obstacle | undefined;
}

type Obstacle =
  | { readonly type: "unreachable" | "down" | "paused" | "dropped" }
  | { readonly type: "few"; readonly reached: number; readonly quorum: number | undefined };

export class Calls implements TraceSink {
  readonly byOperation = new Map<number, Call>();
  /** Set while the user's operation is invoked. A client program also starts operations of its own. */
  isInvoking = false;
  readonly #world: () => World;

  constructor(world: () => World) {
    this.#world = world;
  }

  event(event: TraceEvent): void {
    const { kind, operation } = event;
    if (kind === "invoke" && this.isInvoking)
      this.byOperation.set(operation, { invocation: { ...event }, contacted: [] });
    const call = this.byOperation.get(operation);
    if (call === undefined || call.completion !== undefined) return;
    const client = call.invocation.node;
    if (kind === "invoke") {
      call.obstacle = this.#obstacleOf(call);
    } else if (kind === "send" && event.node === client && !this.#world().topology.hasPrograms) {
      call.contacted.push(event.peer);
      call.role = String(this.#world().node(event.peer).standing().role);
      call.obstacle = this.#obstacleOf(call);
    } else if (kind === "drop" && event.reason === "loss" && [event.node, event.peer].includes(client)) {
      call.obstacle = { type: "dropped" };
    } else if (kind === "ok" || kind === "fail" || kind === "info") {
      call.completion = { ...event };
      call.obstacle ??= this.#obstacleOf(call);
    }
  }

  #obstacleOf({ invocation: { node: client }, contacted }: Call): Obstacle | undefined {
    const { network, nodes } = this.#world();
    const node = nodes[contacted.at(-1) ?? -1];
    if (node !== undefined && network.cutBy(client, node.index) >= 0) return { type: "unreachable" };
    if (node?.isRunning === false) return { type: node.isUp ? "paused" : "down" };
    const from = node?.index ?? client;
    const reached = nodes.filter(
      ({ index, isRunning }) => isRunning && (index === from || network.cutBy(from, index) < 0),
    );
    const quorum = quorumOf(this.#world(), (node ?? reached[0])?.index);
    return reached.length >= (quorum ?? nodes.length) ? undefined : { type: "few", reached: reached.length, quorum };
  }
}

const majorityOf = (size: number): number => Math.floor(size / 2) + 1;

/** Undefined unless the protocol declares one quorum among all its nodes. */
function quorumOf(world: World, node: number | undefined): number | undefined {
  if (node === undefined || world.protocol.quorums === undefined) return undefined;
  try {
    const [quorum, other] = declaredQuorums(world, "", node);
    if (other !== undefined || quorum?.voters.length !== world.nodes.length) return undefined;
    return quorum.size ?? majorityOf(world.nodes.length);
  } catch {
    // `quorums` is written for a leader's state, and this node may be a follower.
    return undefined;
  }
}

export function outcomeOf(call: Call, world: World): Outcome {
  const { invocation, completion, contacted } = call;
  const [first, last] = [contacted[0], contacted.at(-1)].map((node) => world.nameOf(node ?? invocation.node));
  const cause = isLeading(call.role ?? "") ? ` is not the ${call.role}, so it` : "";
  const redirect = first === last ? "" : `${first}${cause} redirected the client to ${last}. `;
  if (completion?.kind === "ok") {
    const why = `${redirect}It took ${formatDuration(completion.time - invocation.time)}.`;
    return { state: "ok", text: resultText(invocation, completion), why };
  }
  const why = `${redirect}${obstacleText(call.obstacle, last!, world.nodes.length, invocation.name)}`.trim();
  if (completion === undefined)
    return { state: "pending", text: "waiting…", why: world.now - invocation.time > OVERDUE_NS ? why : "" };
  const { kind, reason } = completion;
  if (reason === "mismatch") return { state: "ok", text: "compare-and-set failed" };
  if (kind === "fail") return { state: "failed", text: `failed: ${reason}`, why };
  if (reason === "redirected")
    return { state: "unknown", text: "not served", why: `${why} ${last} knows of no node that can serve it.`.trim() };
  const open = invocation.data === null ? "" : " The client cannot tell whether it took effect.";
  return {
    state: "unknown",
    text: reason === "timeout" ? "timed out" : `unknown: ${reason}`,
    why: `${why}${open}`.trim(),
  };
}

export const valueText = (value: unknown): string => ((value ?? null) === null ? "empty" : formatValue(value, 40));

function resultText({ name, data: input }: TraceEvent, { data: output }: TraceEvent): string {
  if (name === "write") return `wrote ${valueText(input)}`;
  if (name === "read") return `read ${valueText(output)}`;
  const call = input === null || name === "txn" ? name : `${name} ${valueText(input)}`;
  return output === null || isSameValue(input, output) ? `${call} ok` : `${call} → ${valueText(output)}`;
}

function obstacleText(obstacle: Obstacle | undefined, node: string, size: number, f: string): string {
  switch (obstacle?.type) {
    case undefined:
      return "";
    case "unreachable":
      return `${node} is on the other side of the partition.`;
    case "dropped":
      return "The request or its reply was dropped.";
    case "few": {
      const { reached, quorum } = obstacle;
      const reach = `${node} reaches only ${reached} of ${size} nodes`;
      if (quorum === undefined) return reached < majorityOf(size) ? `${reach}, which is not a majority.` : `${reach}.`;
      const aim = f === "read" ? "Confirming that a value is current" : "Committing an update";
      return `${reach}. ${aim} takes a ${quorum === majorityOf(size) ? "majority" : "quorum"} of ${quorum}.`;
    }
    default:
      return `${node} is ${obstacle?.type}.`;
  }
}
