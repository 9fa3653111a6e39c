/** Whether a run may remove the last holder of the data, after which no protocol can serve it. */
import type { AnyProtocol, Shape, SwarmRun } from "../../protocol.ts";
import { commandsOf } from "../../scenario/random/item.ts";
import { isFields, millisecondsOf, type Fields } from "./data.ts";
import { DEFAULT_TIMESCALE_MS, timescaleOf } from "./timescale.ts";

const HEARTBEATS_PER_TIMEOUT = 3;

const groupOf = (node: string): string => node.replace(/\d+$/, "");

/** The nodes and selectors among a command's arguments. */
function targetsOf(shape: Shape | undefined, value: unknown): unknown[] {
  if (shape === undefined || value === undefined) return [];
  if (shape.type === "node" || shape.type === "selector") return [value].flat();
  if (shape.type === "either") return targetsOf(isFields(value) ? shape.map : shape.scalar, value);
  if (shape.type !== "fields" || !isFields(value)) return [];
  return Object.entries(shape.fields).flatMap(([name, field]) => targetsOf(field, value[name]));
}

/** Selectors that can stand for half of the nodes, or more. */
const isMany = (target: unknown): boolean => /^(all|majority|minority|rest)/.test(String(target));

/** The largest number of replicas that the options ask for. */
function replicasWanted(options: Fields): number {
  const counts = Object.entries(options).filter(([name]) => /^[NRW]$|quorum|replica|acks|copies/i.test(name));
  return Math.max(
    0,
    ...counts
      .map(([, value]) => value)
      .filter((value) => Number.isInteger(value) && Number(value) < 10)
      .map(Number),
  );
}

/** Whether the other nodes of a role may be too few: no majority, or fewer than `wanted`. A selector may find any node. */
function mayLeaveTooFew(targets: readonly unknown[], nodes: readonly string[], wanted: number): boolean {
  const selectors = targets.filter((target) => !nodes.includes(target as string));
  if (selectors.some(isMany)) return true;
  return nodes.some((node) => {
    const group = nodes.filter((other) => groupOf(other) === groupOf(node));
    const gone = group.filter((member) => targets.includes(member)).length + selectors.length;
    return gone > 0 && (2 * gone >= group.length || group.length - gone < wanted);
  });
}

const startMs = (item: Fields): number => millisecondsOf(item["at"] ?? [item["between"]].flat()[0]) ?? 0;

/**
 * Before a run, any node that a command names may be gone afterwards; see after-commands.ts. A node that leaves
 * hands nothing over, and earlier faults may have left it as the only one that is up to date. A protocol that declares
 * actions decides for itself which removals are safe.
 */
export function mayRemoveLastHolder(
  protocol: AnyProtocol,
  { options, nodes, faults }: SwarmRun,
  ignoresCommands: boolean,
): boolean {
  if (protocol.swarm?.actions !== undefined) return false;
  const commands = ignoresCommands ? [] : Object.entries(commandsOf(protocol));
  const leaves = faults.filter((item) => "leave" in item);
  const targets = [
    ...leaves.flatMap((item) => [item["leave"]].flat()),
    ...faults.flatMap((item) => commands.flatMap(([name, shape]) => targetsOf(shape, item[name]))),
  ];
  const firstFaultMs = Math.min(...faults.filter((item) => !("leave" in item)).map(startMs));
  // Nodes that fail within a heartbeat of the departure can be declared dead before the node that left.
  const heartbeatMs = (timescaleOf(protocol, options) ?? DEFAULT_TIMESCALE_MS) / HEARTBEATS_PER_TIMEOUT;
  const leavesLate = leaves.some((item) => startMs(item) + heartbeatMs > firstFaultMs);
  return leavesLate || mayLeaveTooFew(targets, nodes, replicasWanted(options));
}
