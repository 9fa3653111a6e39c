/** Follows the clients that are part of a run's subject: programs that show their state, and those that a fault stops. */
import { LEAVES, type TraceEvent, type TraceHeader } from "../../../sim/trace/event.ts";
import type { SkimmedChange } from "../../../sim/trace/skim-changes.ts";
import type { NodeStatus } from "../narrative/story.ts";

/** A stretch of events in which a client's status and assignment stayed the same. */
export interface ClientSpan {
  readonly from: number;
  readonly until: number;
  readonly status: NodeStatus | "not joined" | "left";
  /** Its `owned` partitions, or else its `role`. */
  readonly label: string;
}

export interface Rebalance {
  readonly from: number;
  readonly until: number;
  readonly reason: string;
}

export interface ClientLane {
  readonly endpoint: number;
  readonly spans: readonly ClientSpan[];
  /** Those of its `group`. */
  readonly rebalances: readonly Rebalance[];
}

interface Track {
  readonly changes: Omit<ClientSpan, "until">[];
  group?: string;
  hasState?: boolean;
  wasStopped?: boolean;
}

/** Further clients share the lane of operations. */
const MOST_LANES = 12;
const MOST_REBALANCE_EVENTS = 2000;
const statuses: { readonly [kind: string]: NodeStatus } = { boot: "up", resume: "up", crash: "down", pause: "paused" };

/** The others do the final reads, or send an operator's commands. */
export const isOfWorkload = (client: string): boolean => !client.startsWith("final-") && client !== "operator";

export class ClientLanes {
  readonly #header: TraceHeader;
  readonly #tracks: Track[];
  readonly #rebalanceEvents: number[] = [];

  constructor(header: TraceHeader) {
    this.#header = header;
    this.#tracks = header.clients.map(() => ({ changes: [{ from: 0, status: "up", label: "" }] }));
  }

  event({ kind, node, fault, reason }: TraceEvent, event: number): void {
    const [track, status] = [this.#tracks[node - this.#header.nodes.length], statuses[kind]];
    if (track === undefined || status === undefined) return;
    const isNewcomer = kind === "boot" && fault >= 0 && track.wasStopped !== true;
    if (isNewcomer) track.changes.splice(0, Infinity, { from: 0, status: "not joined", label: "" });
    track.wasStopped ||= status !== "up";
    change(track, event, { status: reason === LEAVES ? "left" : status, ...(status === "down" && { label: "" }) });
  }

  field(event: number, endpoint: number, field: string, changed: SkimmedChange): void {
    const track = this.#tracks[endpoint - this.#header.nodes.length];
    if (track === undefined) return;
    track.hasState = true;
    if (changed.type !== "set") return;
    const { value } = changed;
    if (field === "group" && typeof value === "string") track.group = value;
    if (field === "owned" && Array.isArray(value)) change(track, event, { label: value.join(", ") });
    if (field === "role" && typeof value === "string") change(track, event, { label: value });
  }

  emit(name: string, event: number): void {
    const isRebalance = name === "rebalance.started" || name === "rebalance.completed";
    if (isRebalance && this.#rebalanceEvents.length < MOST_REBALANCE_EVENTS) this.#rebalanceEvents.push(event);
  }

  /** `eventAt` reads an event in full. */
  lanes(count: number, eventAt: (event: number) => TraceEvent | undefined): ClientLane[] {
    const { nodes, clients } = this.#header;
    const rebalances = this.#rebalances(count, eventAt);
    // If a fault stops some of a workload's clients, the others are their peers, such as the worker that takes over.
    const isAnyStopped = this.#tracks.some(({ wasStopped }) => wasStopped);
    const rank = ({ wasStopped, group }: Track): number => (wasStopped === true ? 0 : group === undefined ? 2 : 1);
    const chosen = [...this.#tracks.entries()]
      .filter(([client]) => isOfWorkload(clients[client]!))
      .filter(([, { hasState }]) => hasState === true || isAnyStopped)
      .sort(([, a], [, b]) => rank(a) - rank(b))
      .slice(0, MOST_LANES)
      .sort(([a], [b]) => a - b);
    return chosen.map(([client, { changes, group }]) => ({
      endpoint: nodes.length + client,
      spans: changes
        .map((span, at) => ({ ...span, until: changes[at + 1]?.from ?? count }))
        .filter(({ from, until }) => from < until),
      rebalances: (group === undefined ? undefined : rebalances.get(group)) ?? [],
    }));
  }

  /** By group. One that its coordinator never completed lasts until the next one does. */
  #rebalances(count: number, eventAt: (event: number) => TraceEvent | undefined): Map<string, Rebalance[]> {
    const byGroup = new Map<string, Rebalance[]>();
    for (const event of this.#rebalanceEvents) {
      const { name, data } = eventAt(event) ?? {};
      const { group = "", reason = "" } = Object(data) as { readonly group?: string; readonly reason?: string };
      const all = byGroup.get(group) ?? [];
      byGroup.set(group, all);
      const isOpen = all.at(-1)?.until === count;
      if (name === "rebalance.started" && !isOpen) all.push({ from: event, until: count, reason: String(reason) });
      if (name === "rebalance.completed" && isOpen) all.push({ ...all.pop()!, until: event });
    }
    return byGroup;
  }
}

function change({ changes }: Track, from: number, to: Partial<ClientSpan>): void {
  const last = changes.at(-1)!;
  const next = { ...last, ...to, from };
  if (next.status !== last.status || next.label !== last.label) changes.push(next);
}

export const clientSpanAt = ({ spans }: ClientLane, event: number): ClientSpan | undefined =>
  spans.findLast(({ from }) => from <= event);
