/**
 * A loaded scenario's faults, each with what ends it: its `for`, a `heal` or a `restart`. Times are nanoseconds.
 *
 * A repair is a `heal` or `restart` item that ends another fault. In `[{ at: 1s, crash: n1 }, { at: 2s, restart: n1 }]`
 * the restart repairs the crash; without the crash it would be a fault itself. A series is a fault with `every`, and
 * a span is one occurrence of a fault in a run.
 */
import { hasEffect } from "../../faults/kinds.ts";
import { stopsNodes, type FaultSpan } from "../../record/faults.ts";
import type { FaultConfig, Selector, WorldConfig } from "../../world/config.ts";
import { EVERYTHING } from "../../world/faults/heal.ts";
import { stays } from "../../world/faults/index.ts";
import { isClockJump } from "../../world/faults/skew.ts";
import { isWithin } from "../../world/network/link.ts";

type Cluster = Pick<WorldConfig, "faults" | "nodes" | "zones">;

interface PlacedFault {
  readonly config: FaultConfig;
  /** In the scenario's `faults`. */
  readonly position: number;
  /** Its occurrences, if the list is that of a run. */
  readonly spans: readonly FaultSpan[];
  /** When it starts, at the earliest and at the latest. */
  readonly firstNs: number;
  readonly lastNs: number;
  /** The nodes that it stops or restarts. Without a run, a placeholder stands for a selector such as `leader`. */
  readonly nodes: readonly string[];
}

export interface ListedFault extends PlacedFault {
  /** The `heal` and `restart` items that end it, with the nodes that each brings back. */
  readonly repairs: readonly Pick<PlacedFault, "position" | "nodes">[];
  /** Nothing ends it. A damaged disk counts, because it may halt its node permanently. */
  readonly isLasting: boolean;
  /** It only ends other faults. */
  readonly isRepair: boolean;
}

/**
 * Lists the faults in the file's order, and pairs them with their repairs.
 *
 * Without `spansAt`, times and nodes come from the file, where they may be ranges or selectors such as `leader`.
 * `spansAt` maps a fault's position to its occurrences in one run, and then their actual times and nodes are used.
 */
export function listFaults(world: Cluster, spansAt?: ReadonlyMap<number, readonly FaultSpan[]>): ListedFault[] {
  const placed = world.faults.map((config, position): PlacedFault => {
    const { start, kind, params, isCommand } = config;
    const spans = spansAt?.get(position) ?? [];

    if (spansAt !== undefined) {
      const nodes = [...new Set(spans.flatMap(({ sides }) => sides.flat()))];
      // A fault that never occurred gets an empty range of time.
      const times = { firstNs: spans[0]?.fromNs ?? Infinity, lastNs: spans.at(-1)?.fromNs ?? -1 };
      return { config, position, spans, nodes, ...times };
    }

    const [firstNs, lastNs] = start.type === "at" ? start.at : (start.between ?? [0, Infinity]);
    const hasNodes = !isCommand && (kind === "restart" || stopsNodes(kind));
    const nodes = hasNodes ? nodesOf(params.value, position, world) : [];
    return { config, position, spans, firstNs, lastNs, nodes };
  });

  const healsAndRestarts = placed
    .filter(({ config }) => !config.isCommand && (config.kind === "heal" || config.kind === "restart"))
    .sort((a, b) => a.firstNs - b.firstNs);
  const ended = placed.map((fault) => ({ ...fault, ...endOf(fault, healsAndRestarts) }));

  return ended.map((fault) => {
    const repairedNodes = healsAndRestarts.includes(placed[fault.position]!) ? repairedBy(fault, ended) : [];
    // An item is a repair if it is a `heal`, or a restart that only brings back nodes that other faults stopped.
    // A restart that also hits a running node is a fault itself.
    const onlyRepairs = repairedNodes.length > 0 && repairedNodes.length >= fault.nodes.length;
    const isRepair = fault.spans.length > 0 ? fault.spans.every((span) => span.isRepair) : onlyRepairs;
    return { ...fault, isRepair: isRepair || fault.config.kind === "heal" };
  });
}

/** Resolves a selector without a run. One that depends on the run becomes a placeholder, such as `role(broker)`. */
function nodesOf(selector: Selector, position: number, world: Cluster): readonly string[] {
  if (selector.type === "node") return [selector.node];
  if (selector.type === "list") return selector.of.flatMap((member) => nodesOf(member, position, world));
  if (selector.type === "all" && selector.part === undefined) return world.nodes;
  if (selector.type === "zone") return world.nodes.filter((_, at) => isWithin(world.zones[at]!, selector.zone));
  return [selector.type === "role" ? `role(${selector.role})` : `${selector.type}(${position})`];
}

/** Finds the fault's repairs among `candidates`, which are sorted by time. Stops once the fault has certainly ended. */
function endOf(fault: PlacedFault, candidates: readonly PlacedFault[]): Pick<ListedFault, "repairs" | "isLasting"> {
  const { config } = fault;
  const repairs: ListedFault["repairs"][number][] = [];
  const isPersistentKind = stays(config.kind) || hasEffect(config.kind, "diskDamage");
  const canLast = !config.isCommand && !isClockJump(config) && isPersistentKind;
  if (!canLast) return { repairs, isLasting: false };

  // The fault's nodes that no repair has certainly brought back yet.
  let down = fault.nodes;
  for (const repair of candidates) {
    // At equal times, the order in the file decides.
    const isBeforeStart = (repair.lastNs - fault.firstNs || repair.position - fault.position) < 0;
    const isAfterEnd = repair.firstNs > fault.lastNs + (config.lasts?.[1] ?? Infinity);
    if (isBeforeStart || isAfterEnd) continue;

    const { kind, params } = repair.config;
    const nodes = kind === "heal" ? down : restartedNodes(repair, config, down);
    const applies = kind === "heal" ? [EVERYTHING, config.name, config.kind].includes(params.value) : nodes.length > 0;
    if (!applies) continue;
    repairs.push({ position: repair.position, nodes });

    if (!certainlyFollows(repair, fault)) continue;
    down = down.filter((node) => !nodes.includes(node));
    if (down.length === 0) return { repairs, isLasting: false };
  }
  return { repairs, isLasting: config.lasts === undefined };
}

/** Whether the repair is certain to come after the fault's last occurrence. */
function certainlyFollows(repair: PlacedFault, fault: PlacedFault): boolean {
  if (repair.spans.length > 0) return repair.lastNs >= fault.lastNs;

  const repairStart = repair.config.start;
  const faultStart = fault.config.start;
  if (repairStart.type !== "when") {
    // Both have known times. A repeated `heal` fires in every period, so it also follows a fault that starts at
    // least one period before the series ends. A repeated `restart` does not count: it is a fault itself.
    if (repair.firstNs >= fault.lastNs) return true;
    const isHealSeries = repairStart.type === "every" && repair.config.kind === "heal" && fault.lastNs < Infinity;
    return isHealSeries && repair.lastNs - repairStart.every[1] >= fault.lastNs;
  }

  // The repair is triggered by the `nth` occurrence of an event, plus a delay in the range `after`. Its order is
  // known only if the same event triggers the fault.
  if (faultStart.type !== "when" || repairStart.event !== faultStart.event) return false;
  if (repairStart.nth === faultStart.nth) return repairStart.after[0] > faultStart.after[1];
  const hasSameWindow = String(repairStart.between) === String(faultStart.between);
  return repairStart.nth > faultStart.nth && repairStart.after[0] >= faultStart.after[1] && hasSameWindow;
}

/** The nodes in `down` that this restart brings back. */
function restartedNodes(
  { config, nodes }: PlacedFault,
  fault: FaultConfig,
  down: readonly string[],
): readonly string[] {
  if (!stopsNodes(fault.kind)) return [];
  const selector: Selector = config.params.value;
  const isAll = selector.type === "all" && selector.part === undefined;
  return isAll ? down : down.filter((node) => nodes.includes(node));
}

/** The nodes of `faults` that the item at this position brings back. */
const repairedBy = ({ position }: PlacedFault, faults: readonly Pick<ListedFault, "repairs">[]): string[] => [
  ...new Set(faults.flatMap(({ repairs }) => repairs.find((repair) => repair.position === position)?.nodes ?? [])),
];

/** The kinds of the faults that nothing ends. */
export const lastingKinds = (world: Cluster): string[] =>
  listFaults(world).flatMap(({ isLasting, config }) => (isLasting ? config.kind : []));

/**
 * The faults of a scenario that repeats a run, but without the occurrences in `removed`.
 *
 * A series ends just before its first removed occurrence, so both runs are the same until then. Restarts are adjusted:
 * if n1 and n2 crash, one item restarts both, and n1's crash is removed, then that item restarts only n2.
 *
 * `delayNs`: how much a late start of services postponed every fault.
 */
export function withoutFaults(list: readonly ListedFault[], removed: readonly FaultSpan[], delayNs = 0): FaultConfig[] {
  const dropped = list.filter(({ spans, isRepair }) => !isRepair && removed.includes(spans[0]!));
  const kept = list.filter((fault) => !dropped.includes(fault));
  return list.flatMap((fault): FaultConfig | [] => {
    const { config, spans, isRepair } = fault;
    const { start } = config;
    if (config.kind === "restart" && (spans.length === 1 || isRepair)) {
      // Keep the nodes that a remaining fault stops, and drop those that only a removed one did.
      const needed = repairedBy(fault, kept);
      const needless = dropped.includes(fault) ? fault.nodes : repairedBy(fault, dropped);
      const nodes = fault.nodes.filter((node) => needed.includes(node) || !needless.includes(node));
      if (nodes.length === fault.nodes.length) return config;
      if (nodes.length === 0) return [];
      const value: Selector = { type: "list", of: nodes.map((node) => ({ type: "node", node })) };
      return { ...config, params: { ...config.params, value }, targets: undefined };
    }

    if (dropped.includes(fault)) return [];
    const firstRemoved = spans.find((span) => removed.includes(span));
    if (firstRemoved === undefined || isRepair || start.type !== "every") return config;
    // End the series just before its first removed occurrence.
    return { ...config, start: { ...start, between: [start.between[0], firstRemoved.fromNs - delayNs - 1] } };
  });
}
