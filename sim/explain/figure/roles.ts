/**
 * Follows which nodes lead or are candidates, and which nodes and clients are down or paused. The result is a list of
 * labelled spans, which a run's figure shows as bars on each node's lane:
 *
 *     n1    ├ candidate, term 1 ┼ leader, term 1 ┼ down ┤
 *     n2                                           ├ candidate, term 2 ┼ leader, term 2 ───
 *
 * A running follower has no span. Roles come from the changes to the state's fields `role` and `term` or `currentTerm`.
 * In a protocol with partitions, such as Kafka, a node also leads if its own view names it as a partition's leader.
 */
import { LEAVES, type Annotation, type FieldChange, type TraceEvent, type TraceSink } from "../../trace/event.ts";
import { endpointName, roleName, termName, type Names } from "../names.ts";
import type { RoleSpan } from "./model.ts";
import { isLeading } from "../../record/leaders.ts";

/** With more partitions, a label has only their number. */
const MAX_NAMED_PARTITIONS = 2;

interface EndpointState {
  status: "up" | "down" | "left" | "paused";
  role: string;
  term: number | undefined;
  /** The partitions that it leads, by its own view. */
  readonly ledPartitions: Set<string>;
  /** Its span that has not ended. */
  openSpan?: Omit<RoleSpan, "untilNs"> | undefined;
}

export class RoleRecorder implements TraceSink {
  readonly #names: Names;
  /** By endpoint: the nodes, and then the clients. */
  readonly #states: readonly EndpointState[];
  readonly #endedSpans: RoleSpan[] = [];
  /** The field of a node's state that has its view of each partition, if the protocol has one. */
  readonly #partitionsField: string | undefined;
  #nowNs = 0;

  constructor(names: Names) {
    this.#names = names;
    this.#states = [...names.nodes, ...names.clients].map(() => ({
      status: "up",
      role: "",
      term: undefined,
      ledPartitions: new Set(),
    }));
    this.#partitionsField = Object(Object(names.drawn).partitions).field;
  }

  /** In order of their start. Open spans end now, and those without a length are left out. */
  get spans(): RoleSpan[] {
    const spans = [...this.#endedSpans];
    for (const { openSpan } of this.#states) {
      if (openSpan !== undefined) spans.push({ ...openSpan, untilNs: this.#nowNs });
    }
    return spans.filter(({ fromNs, untilNs }) => untilNs > fromNs).sort((a, b) => a.fromNs - b.fromNs);
  }

  /** The running nodes that lead now, with the protocol's word for that. */
  get leaders(): [node: string, title: string][] {
    const leaders: [string, string][] = [];
    for (const [node, { status, role }] of this.#states.entries()) {
      if (status === "up" && isLeading(role)) {
        leaders.push([endpointName(node, this.#names), roleName(role, this.#names)]);
      }
    }
    return leaders;
  }

  event(event: TraceEvent): void {
    this.#nowNs = event.time;
    const state = this.#states[event.node];
    const status = statusAfter(event);
    if (state === undefined || status === undefined) return;

    state.status = status;
    if (event.kind === "crash") state.ledPartitions.clear();
    this.#updateSpan(event.node);
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "change") return;
    const { node, change } = annotation;
    const state = this.#states[node];
    const isClient = node >= this.#names.nodes.length;
    if (state === undefined || isClient) return;

    const partitionsChange = this.#partitionsField === undefined ? undefined : change[this.#partitionsField];
    if (partitionsChange !== undefined) {
      followLed(state.ledPartitions, this.#names.nodes[node]!, partitionsChange);
      this.#updateSpan(node);
    }

    const roleChange = change["role"];
    const termChange = change["term"] ?? change["currentTerm"];
    if (roleChange === undefined && termChange === undefined) return;
    if (roleChange?.type === "set") state.role = String(roleChange.value);
    if (termChange?.type === "set") state.term = typeof termChange.value === "number" ? termChange.value : undefined;

    const mayHaveSteppedDown = state.status === "up" && !isLeading(state.role);
    this.#updateSpan(node, mayHaveSteppedDown ? annotation.event : undefined);
  }

  /** If the node's label has changed, this ends its span and opens the next. A leader's span ends with `stepDown`. */
  #updateSpan(node: number, stepDown?: number): void {
    const state = this.#states[node]!;
    const { openSpan } = state;
    const label = labelOf(state, this.#names);
    if (label === openSpan?.label) return;

    if (openSpan !== undefined) {
      const isStepDown = stepDown !== undefined && openSpan.type === "leads";
      this.#endedSpans.push({ ...openSpan, untilNs: this.#nowNs, ...(isStepDown && { stepDown }) });
    }
    state.openSpan = label === undefined ? undefined : this.#newSpan(node, label);
  }

  #newSpan(node: number, label: string): Omit<RoleSpan, "untilNs"> {
    const state = this.#states[node]!;
    const isOfPartitions = state.status === "up" && roleType(state.role) === "follows";
    return {
      node: endpointName(node, this.#names),
      type: spanTypeOf(state),
      term: state.term,
      fromNs: this.#nowNs,
      label,
      ...(isOfPartitions && { isOfPartitions }),
    };
  }
}

/** Undefined if the event does not change its endpoint's status. */
function statusAfter({ kind, reason }: TraceEvent): EndpointState["status"] | undefined {
  if (kind === "boot" || kind === "resume") return "up";
  if (kind === "crash") return reason === LEAVES ? "left" : "down";
  if (kind === "pause") return "paused";
  return undefined;
}

/** Undefined for a running follower that leads no partition. */
function labelOf({ status, role, term, ledPartitions }: EndpointState, names: Names): string | undefined {
  if (status !== "up") return status;
  if (roleType(role) !== "follows") return leaderLabel(role, term, names);

  if (ledPartitions.size === 0) return undefined;
  if (ledPartitions.size > MAX_NAMED_PARTITIONS) return `leader, ${ledPartitions.size} partitions`;
  return `leader, ${[...ledPartitions].sort().join(" and ")}`;
}

function spanTypeOf({ status, role }: EndpointState): RoleSpan["type"] {
  if (status === "paused") return "paused";
  if (status !== "up") return "down";
  // A follower has a span only while it leads partitions.
  return roleType(role) === "candidate" ? "candidate" : "leads";
}

export function roleType(role: string): "leads" | "candidate" | "follows" {
  if (isLeading(role)) return "leads";
  return /candidate/i.test(role) ? "candidate" : "follows";
}

/** Such as `leader, term 3`, in the protocol's own words. */
export function leaderLabel(role: string, term: number | undefined, names: Names): string {
  const title = roleName(role, names);
  return term === undefined ? title : `${title}, ${termName(names)} ${term}`;
}

/** Updates the partitions that a node leads, after a change to its views of them. */
export function followLed(led: Set<string>, node: string, change: FieldChange | { readonly type: "log" }): void {
  if (change.type === "log" || change.type === "array") return;

  // A change either replaces all views, or removes some and sets others.
  if (change.type === "set") led.clear();
  else for (const partition of change.gone) led.delete(partition);
  const newViews = change.type === "set" ? change.value : change.set;

  for (const [partition, view] of Object.entries(Object(newViews))) {
    const isInternalTopic = partition.startsWith("_");
    if (Object(view).leader === node && !isInternalTopic) led.add(partition);
    else led.delete(partition);
  }
}
