/** Follows which nodes were down or paused and which faults were active, and says which of that operations met. */
import { countBelow } from "../../data/count-below.ts";
import { groupBy } from "../../data/group-by.ts";
import type { ClusterState, Condition } from "../../explain/facts/state.ts";
import { isLeading } from "../../explain/figure/roles.ts";
import { isCutLink } from "../../explain/links.ts";
import { partTitles, roleName } from "../../explain/names.ts";
import { hasEffect } from "../../faults/kinds.ts";
import type { Span } from "../../metrics/window.ts";
import type { FaultSpan } from "../../record/faults.ts";
import { LEAVES, type TraceEvent, type TraceSink } from "../../trace/event.ts";
import { observeMetrics } from "../observers/metrics.ts";
import type { Run } from "../run.ts";

interface Held {
  readonly condition: Condition;
  /** The id of the fault that began it, or -1. */
  readonly fault: number;
  readonly fromNs: number;
  untilNs: number;
}

const keyOf = ({ condition: { type, nodes, others } }: Held): string => `${type} ${nodes} ${others}`;

/** A fault on n2 adds nothing to one of the same kind on all nodes, and they share a clause. */
const implies = (wide: Condition, narrow: Condition): boolean =>
  wide.type === narrow.type &&
  (wide.others ?? narrow.others) === undefined &&
  narrow.nodes.length > 0 &&
  narrow.nodes.length < wide.nodes.length &&
  narrow.nodes.every((node) => wide.nodes.includes(node));

/** Each set of conditions that held at the same time in a period, the earliest first. */
function statesIn(all: readonly Held[], period: Span): Map<string, Condition>[] {
  const met = all.filter(({ fromNs, untilNs }) => fromNs <= period.untilNs && period.fromNs < untilNs);
  return Array.from(new Set(met.map(({ fromNs }) => Math.max(fromNs, period.fromNs))), (ns) => {
    const own = met.filter(({ fromNs, untilNs }) => fromNs <= ns && ns < untilNs);
    return new Map(own.map((one) => [keyOf(one), one.condition]));
  });
}

export class Conditions implements TraceSink {
  readonly takesAnnotations = false;
  readonly takesRoutine = false;
  readonly #run: Run;
  readonly #absences: Held[] = [];
  /** By node. */
  readonly #open = new Map<number, Held>();
  /** By fault: the titles of the nodes that led when it began. */
  readonly #titles = new Map<number, Condition["titles"]>();

  constructor(run: Run) {
    this.#run = run;
  }

  event({ kind, node, time, fault, reason }: TraceEvent): void {
    if (kind === "fault") return void this.#titles.set(fault, this.#leaders());
    if (kind !== "boot" && kind !== "resume" && kind !== "crash" && kind !== "pause") return;
    Object.assign(this.#open.get(node) ?? {}, { untilNs: time });
    this.#open.delete(node);
    if (kind === "boot" || kind === "resume" || reason === LEAVES) return;
    // A node whose `onStart` throws crashes while the world is still being constructed.
    const name = this.#run.scenario.world.nodes[node] ?? this.#run.world.nameOf(node);
    const condition = this.#conditionOf(kind === "crash" ? "down" : "paused", [name], fault);
    const held = { condition, fault, fromNs: time, untilNs: Infinity };
    this.#open.set(node, held);
    this.#absences.push(held);
  }

  #leaders(): Condition["titles"] {
    const { world, scenario } = this.#run;
    const { leaders } = this.#run.observer(observeMetrics).fold.clients.record;
    const latest = new Map(leaders.filter(({ isElection }) => isElection).map(({ group, leader }) => [group, leader]));
    const own = world.nodes.flatMap((node) => {
      const role = node.isUp ? String(node.standing().role) : "";
      return isLeading(role) ? [[world.nameOf(node.index), roleName(role, scenario.protocol)]] : [];
    });
    const first = scenario.protocol.drawn?.roles?.first;
    return Object.fromEntries([...(first ? [[scenario.world.nodes[0], first]] : []), ...partTitles(latest), ...own]);
  }

  #conditionOf(type: string, nodes: readonly string[], fault: number): Condition {
    const titles = Object.entries(this.#titles.get(fault) ?? {}).filter(([node]) => nodes.includes(node));
    return { type, nodes, titles: Object.fromEntries(titles) };
  }

  /** A node that is down or paused has its own span. */
  #ofFault({ id, kind, sides, data, fromNs, untilNs }: FaultSpan): Held[] {
    if (untilNs === fromNs || data["command"] !== undefined || hasEffect(kind, "shutdown", "freeze", "membership"))
      return [];
    const { nodes } = this.#run.scenario.world;
    const sizeOf = (side: readonly string[]): number => side.filter((name) => nodes.includes(name)).length;
    const period = { fault: id, fromNs, untilNs };
    if (isCutLink(kind, data)) {
      const [near = [], others = []] = data.groups!;
      return [{ ...period, condition: { ...this.#conditionOf(kind, near, id), others } }];
    }
    const [smallest = [], ...larger] = sides.filter(({ length }) => length > 0).sort((a, b) => sizeOf(a) - sizeOf(b));
    const isCut = kind === "isolate" || (kind === "partition" && larger.length === 1);
    if (!isCut) return [{ ...period, condition: this.#conditionOf(kind, larger.length > 0 ? [] : smallest, id) }];
    const others = nodes.filter(
      (node) => (larger[0]?.includes(node) ?? !smallest.includes(node)) && !data.away?.includes(node),
    );
    if (others.length === 0) return [{ ...period, condition: this.#conditionOf(kind, [], id) }];
    return [{ ...period, condition: { ...this.#conditionOf("partitioned", smallest, id), others } }];
  }

  isAbsent(node: string, { fromNs, untilNs }: Span, type?: "down"): boolean {
    return this.#absences.some(
      ({ condition, ...one }) =>
        condition.nodes[0] === node &&
        (type ?? condition.type) === condition.type &&
        one.fromNs <= untilNs &&
        fromNs < one.untilNs,
    );
  }

  /**
   * The conditions that the most periods met at once, if more than half did. With `start`, those that held in that
   * time instead. `needed` has the ids of the faults that reruns found necessary, and leaves out other types.
   */
  stateOf(periods: readonly Span[], needed?: readonly number[], start?: Span): { state?: ClusterState } {
    const held = [...this.#absences, ...this.#run.faults.effective.flatMap((one) => this.#ofFault(one))];
    // With three nodes down, "while two were down" would be too little, although two suffice.
    const types = new Set(held.flatMap(({ fault, condition }) => (needed?.includes(fault) ? condition.type : [])));
    const all = held
      .filter(({ fault, condition }) => needed === undefined || fault < 0 || types.has(condition.type))
      .sort((a, b) => a.fromNs - b.fromNs);
    const startsNs = all.map(({ fromNs }) => fromNs);
    const endsNs = all.map(({ untilNs }) => untilNs).sort((a, b) => a - b);
    // Periods between the same changes meet the same conditions.
    const alike = groupBy(
      periods,
      (one) => `${countBelow(startsNs, one.untilNs + 1)} ${countBelow(endsNs, one.fromNs + 1)}`,
    );
    const groups = Array.from(alike.values(), (own) => ({ count: own.length, states: statesIn(all, own[0]!) }));
    const candidates = start ? statesIn(all, start) : groups.toSorted((a, b) => b.count - a.count)[0]?.states;
    const [met] = candidates?.toSorted((a, b) => b.size - a.size) ?? [];
    if (met === undefined || met.size === 0) return {};
    // It would pass for the cause, which reruns found elsewhere.
    if (needed?.length && !held.some((one) => needed.includes(one.fault) && met.has(keyOf(one)))) return {};
    const stated = [...met].filter(([, narrow]) => ![...met.values()].some((wide) => implies(wide, narrow)));
    const hasAll = (state: typeof met): boolean =>
      stated.every(([key, narrow]) => state.has(key) || [...state.values()].some((wide) => implies(wide, narrow)));
    const count = groups.reduce((sum, one) => sum + (one.states.some(hasAll) ? one.count : 0), 0);
    if (!start && 2 * count <= periods.length) return {};
    return { state: { conditions: stated.map(([, one]) => one), ...(count < periods.length && { count }) } };
  }
}
