/**
 * Builds the timeline's lanes for individual clients, while a trace is indexed. A client gets a lane if it is a program
 * that shows its state, or if a fault stops any client. A lane has the client's status and label over time, and the
 * rebalances of its consumer group.
 *
 * The indexer calls `event`, `field` and `emit` as it reads, and `lanes` once at the end. Positions (`from`, `until`)
 * are event numbers. Clients' endpoint numbers follow those of the nodes.
 */
import { getOrAdd } from "../../../sim/data/maps.ts";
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

/** What has been seen of one client so far. */
interface Track {
  readonly changes: Omit<ClientSpan, "until">[];
  group?: string;
  /** The client has shown a field of its state. */
  hasState?: boolean;
  /** It has crashed or been paused at some time. */
  wasStopped?: boolean;
}

/** Further clients share the lane of operations. */
const MOST_LANES = 12;
const MOST_REBALANCE_EVENTS = 2000;
const statuses: { readonly [kind: string]: NodeStatus } = { boot: "up", resume: "up", crash: "down", pause: "paused" };

/** False for the clients that do the final reads, and for the one that sends an operator's commands. */
export const isOfWorkload = (client: string): boolean => !client.startsWith("final-") && client !== "operator";

export class ClientLanes {
  readonly #header: TraceHeader;
  readonly #tracks: Track[];
  readonly #rebalanceEvents: number[] = [];

  constructor(header: TraceHeader) {
    this.#header = header;
    this.#tracks = header.clients.map(() => ({ changes: [{ from: 0, status: "up", label: "" }] }));
  }

  /** Follows a client's boots, crashes, pauses and resumes. */
  event({ kind, node, fault, reason }: TraceEvent, event: number): void {
    const track = this.#tracks[node - this.#header.nodes.length];
    const status = statuses[kind];
    if (track === undefined || status === undefined) return;
    // A client that is booted by a fault (`fault` is -1 otherwise) without having stopped has joined late.
    const isNewcomer = kind === "boot" && fault >= 0 && track.wasStopped !== true;
    if (isNewcomer) track.changes.splice(0, Infinity, { from: 0, status: "not joined", label: "" });
    track.wasStopped ||= status !== "up";
    // A client that leaves for good is recorded as a crash with the reason LEAVES.
    recordChange(track, event, {
      status: reason === LEAVES ? "left" : status,
      ...(status === "down" && { label: "" }),
    });
  }

  /** Follows the fields of a client's state that the lane shows: `group`, `owned` and `role`. */
  field(event: number, endpoint: number, field: string, changed: SkimmedChange): void {
    const track = this.#tracks[endpoint - this.#header.nodes.length];
    if (track === undefined) return;
    track.hasState = true;
    if (changed.type !== "set") return;
    const { value } = changed;
    if (field === "group" && typeof value === "string") track.group = value;
    if (field === "owned" && Array.isArray(value)) recordChange(track, event, { label: value.join(", ") });
    if (field === "role" && typeof value === "string") recordChange(track, event, { label: value });
  }

  emit(name: string, event: number): void {
    const isRebalance = name === "rebalance.started" || name === "rebalance.completed";
    if (isRebalance && this.#rebalanceEvents.length < MOST_REBALANCE_EVENTS) this.#rebalanceEvents.push(event);
  }

  /** `count` is the run's number of events, and `eventAt` reads one in full. Stopped clients get lanes first. */
  lanes(count: number, eventAt: (event: number) => TraceEvent | undefined): ClientLane[] {
    const { nodes, clients } = this.#header;
    const rebalances = this.#rebalances(count, eventAt);

    // Once a fault stops one client, all may get a lane, so that the worker that takes over is visible too.
    const isAnyStopped = this.#tracks.some(({ wasStopped }) => wasStopped);
    const rank = ({ wasStopped, group }: Track): number => {
      if (wasStopped === true) return 0;
      return group === undefined ? 2 : 1;
    };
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

  /** By group. A rebalance that its coordinator never completed lasts until the next one completes. */
  #rebalances(count: number, eventAt: (event: number) => TraceEvent | undefined): Map<string, Rebalance[]> {
    const byGroup = new Map<string, Rebalance[]>();
    for (const event of this.#rebalanceEvents) {
      const { name, data } = eventAt(event) ?? {};
      const { group = "", reason = "" } = Object(data) as { readonly group?: string; readonly reason?: string };
      const rebalances = getOrAdd(byGroup, group, () => []);
      const isOpen = rebalances.at(-1)?.until === count;
      if (name === "rebalance.started" && !isOpen) {
        rebalances.push({ from: event, until: count, reason: String(reason) });
      }
      if (name === "rebalance.completed" && isOpen) rebalances.push({ ...rebalances.pop()!, until: event });
    }
    return byGroup;
  }
}

/** Begins a new span, if the status or the label changes. */
function recordChange({ changes }: Track, from: number, to: Partial<ClientSpan>): void {
  const last = changes.at(-1)!;
  const next = { ...last, ...to, from };
  if (next.status !== last.status || next.label !== last.label) changes.push(next);
}

export const clientSpanAt = ({ spans }: ClientLane, event: number): ClientSpan | undefined =>
  spans.findLast(({ from }) => from <= event);
