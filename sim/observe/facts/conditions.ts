/**
 * Records the circumstances of a run, for phrases of the report such as "while n1 (the leader) was down". Each is a
 * *condition*: an *absence* (a period in which a node was down or paused), or an active fault. `cluster-state.ts`
 * chooses which ones to mention.
 *
 * Absences come from the events, because a node may also crash without a fault. A node's *title* is its role when
 * the fault began, such as "leader".
 */
import { MOST_NAMED, type ClusterState, type Condition } from "../../explain/facts/state.ts";
import { isLeading } from "../../record/leaders.ts";
import { isCutLink } from "../../explain/links.ts";
import { partTitles, roleName } from "../../explain/names.ts";
import { hasEffect } from "../../faults/kinds.ts";
import type { Span } from "../../metrics/window.ts";
import type { FaultSpan } from "../../record/faults.ts";
import { LEAVES, type TraceEvent, type TraceSink } from "../../trace/event.ts";
import { observeMetrics } from "../metrics.ts";
import type { Run } from "../../run/run.ts";
import { commonState, type OutageStart, type ConditionSpan } from "./cluster-state.ts";

export class Conditions implements TraceSink {
  // These two tell the trace that this sink needs neither state changes nor routine events.
  readonly takesAnnotations = false;
  readonly takesRoutine = false;
  readonly #run: Run;
  readonly #absences: ConditionSpan[] = [];
  /** By node: its absence that has not ended. */
  readonly #openAbsences = new Map<number, ConditionSpan>();
  /** By fault: the titles of the nodes that led when it began. */
  readonly #titles = new Map<number, Condition["titles"]>();

  constructor(run: Run) {
    this.#run = run;
  }

  event(event: TraceEvent): void {
    switch (event.kind) {
      case "fault":
        this.#titles.set(event.fault, this.#currentTitles());
        break;
      case "boot":
      case "resume":
        this.#endAbsence(event);
        break;
      case "crash":
      case "pause":
        // A paused node may crash, which ends the pause. A node that leaves the cluster for good is not absent.
        this.#endAbsence(event);
        if (event.reason !== LEAVES) this.#beginAbsence(event);
        break;
    }
  }

  /** Whether a node was down or paused at any time in a period. */
  isAbsent(node: string, period: Span, type?: "down"): boolean {
    return this.#absences.some(({ condition, fromNs, untilNs }) => {
      if (condition.nodes[0] !== node) return false;
      if (type !== undefined && condition.type !== type) return false;
      return fromNs <= period.untilNs && period.fromNs < untilNs;
    });
  }

  /**
   * The conditions that these periods have in common, as a field to spread into a fact. `commonState` has the
   * details.
   */
  stateOf(periods: readonly Span[], needed?: readonly number[], start?: OutageStart): { state?: ClusterState } {
    const spans = [...this.#absences];
    for (const fault of this.#run.faults.effective) {
      if (!isLastingCondition(fault)) continue;
      const { id, fromNs, untilNs } = fault;
      spans.push({ condition: this.#conditionOfFault(fault), fault: id, fromNs, untilNs });
    }

    const state = commonState(spans, periods, needed, start);
    return state === undefined ? {} : { state };
  }

  #beginAbsence({ kind, node, time, fault }: TraceEvent): void {
    // The name comes from the scenario if possible: `run.world` does not exist yet when a node's `onStart` throws.
    const name = this.#run.scenario.world.nodes[node] ?? this.#run.world.nameOf(node);
    const condition = this.#condition(kind === "crash" ? "down" : "paused", [name], fault);
    const absence = { condition, fault, fromNs: time, untilNs: Infinity };
    this.#openAbsences.set(node, absence);
    this.#absences.push(absence);
  }

  #endAbsence({ node, time }: TraceEvent): void {
    const absence = this.#openAbsences.get(node);
    if (absence === undefined) return;
    absence.untilNs = time;
    this.#openAbsences.delete(node);
  }

  /** From three sources, each of which overrides the one before: the first node's role, elections, and current roles. */
  #currentTitles(): Condition["titles"] {
    const { world, scenario } = this.#run;
    const titles = new Map<string, string>();
    const firstRole = scenario.protocol.drawn?.roles?.first;
    if (firstRole) titles.set(scenario.world.nodes[0]!, firstRole);

    const { leaders } = this.#run.observer(observeMetrics).fold.clients.record;
    const elections = leaders.filter(({ isElection }) => isElection);
    const leaderByGroup = new Map(elections.map(({ group, leader }) => [group, leader]));
    for (const [node, title] of partTitles(leaderByGroup)) titles.set(node, title);

    for (const node of world.nodes) {
      if (!node.isUp) continue;
      const role = String(node.standing().role);
      if (isLeading(role)) titles.set(world.nameOf(node.index), roleName(role, scenario.protocol));
    }
    return Object.fromEntries(titles);
  }

  /**
   * The report shortens a long list to "7 nodes", which must not count clients. So a long list keeps only its
   * nodes.
   */
  #countable(endpoints: readonly string[]): readonly string[] {
    const { nodes } = this.#run.scenario.world;
    return endpoints.length > MOST_NAMED ? endpoints.filter((name) => nodes.includes(name)) : endpoints;
  }

  #condition(type: string, endpoints: readonly string[], fault: number): Condition {
    const nodes = this.#countable(endpoints);
    const allTitles = Object.entries(this.#titles.get(fault) ?? {});
    const titles = Object.fromEntries(allTitles.filter(([node]) => nodes.includes(node)));
    return { type, nodes, titles };
  }

  /** Describes a fault by the nodes that it affects and, for a partition or a cut link, the `others` that they lost. */
  #conditionOfFault({ id, kind, sides, data }: FaultSpan): Condition {
    if (isCutLink(kind, data)) {
      const [near = [], far = []] = data.groups!;
      const others = this.#countable(far);
      const hasBothEnds = others.length > 0 && this.#countable(near).length > 0;
      return hasBothEnds ? { ...this.#condition(kind, near, id), others } : this.#condition(kind, [], id);
    }

    // A side may also have clients, which do not count towards its size.
    const { nodes } = this.#run.scenario.world;
    const sizeOf = (side: readonly string[]): number => side.filter((name) => nodes.includes(name)).length;
    const bySize = sides.filter((side) => side.length > 0).sort((a, b) => sizeOf(a) - sizeOf(b));
    const [smallSide = [], largeSide] = bySize;

    const cutsInTwo = kind === "isolate" || (kind === "partition" && bySize.length === 2);
    if (!cutsInTwo) {
      // If a fault has several sides, no side is "the affected nodes", so none is named.
      return this.#condition(kind, bySize.length > 1 ? [] : smallSide, id);
    }

    const isOpposite = (node: string): boolean => (largeSide ? largeSide.includes(node) : !smallSide.includes(node));
    const others = nodes.filter((node) => isOpposite(node) && !data.away?.includes(node));
    if (others.length === 0 || this.#countable(smallSide).length === 0) return this.#condition(kind, [], id);
    return { ...this.#condition("partitioned", smallSide, id), others };
  }
}

/**
 * Whether a fault is a condition. An instant one or a command is not, nor one that stops, pauses, adds or removes a
 * node.
 */
function isLastingCondition({ kind, data, fromNs, untilNs }: FaultSpan): boolean {
  if (untilNs === fromNs || data["command"] !== undefined) return false;
  return !hasEffect(kind, "shutdown", "freeze", "membership");
}
