/**
 * Splits a fault's impact by side, so that a report can say that writes failed on n1's side of a partition, and
 * succeeded on the other. A fault that is no partition has two sides: its targets, and all other endpoints.
 *
 * An operation is on its client's side if the fault names that client. Otherwise it is on the side of the node that got
 * its first request.
 */
import type { FateLog } from "../../record/operations.ts";
import type { Fates } from "../fates/fates.ts";
import { isWorse } from "./compare.ts";
import { haveSameSides, type FaultGroup } from "./groups.ts";
import { countOperations, filterRows, type PhaseRows } from "./phases.ts";
import type { SideImpact } from "./record.ts";

export interface Workload {
  readonly fates: Fates;
  /** The names of the nodes, and then of the clients. */
  readonly endpoints: readonly string[];
  readonly nodes: number;
  readonly measuresStaleness: boolean;
}

const MAX_SIDES = 3;
/** A side is a position in the fault's `sides`. This one has the endpoints that the fault does not name. */
const UNNAMED_SIDE = -1;

/** The operations around a group of faults, which all have the same sides. */
interface SplitWorkload extends Workload {
  readonly sideByEndpoint: readonly number[];
  readonly phases: PhaseRows;
  /** The operations during the faults, including the blocked ones, in order of invocation. */
  readonly during: readonly number[];
}

/** Undefined if the sides do not differ, or if the group's faults have different sides. */
export function sidesOf({ members }: FaultGroup, phases: PhaseRows, workload: Workload): SideImpact[] | undefined {
  const { log } = workload.fates;
  const fault = members[0]!;
  if (fault.sides.length > MAX_SIDES) return undefined;
  if (!members.every((member) => haveSameSides(member, fault))) return undefined;

  const sideByEndpoint = workload.endpoints.map((name) => fault.sides.findIndex((side) => side.includes(name)));
  const during = [...phases.during, ...phases.blocked].sort((a, b) => log.startsNs[a]! - log.startsNs[b]!);
  const sideOfEach = during.map((row) => sideOfOperation(row, sideByEndpoint, log));

  // Clients that follow the leader leave its old side at once. That is one outage, and no difference between sides.
  // So two sides must still be in use in the second half, if there are enough operations to halve.
  const laterSides = during.length > 10 ? sideOfEach.slice(Math.floor(during.length / 2)) : sideOfEach;
  if (new Set(laterSides).size < 2) return undefined;

  // In the order of each side's first endpoint.
  const sides = [...new Set(sideOfEach)].sort((a, b) => sideByEndpoint.indexOf(a) - sideByEndpoint.indexOf(b));
  const impacts = sides.map((side) => impactOnSide(side, { ...workload, sideByEndpoint, phases, during }));

  const canNameEachSide = impacts.every(({ nodes, clients }) => nodes.length + clients.length > 0);
  return canNameEachSide && isOneSideWorse(impacts) ? impacts : undefined;
}

function sideOfOperation(row: number, sideByEndpoint: readonly number[], log: FateLog): number {
  const clientSide = sideByEndpoint[log.clients[row]!] ?? UNNAMED_SIDE;
  if (clientSide !== UNNAMED_SIDE) return clientSide;
  return sideByEndpoint[log.targets[row]!] ?? UNNAMED_SIDE;
}

function impactOnSide(side: number, workload: SplitWorkload): SideImpact {
  const { fates, endpoints, sideByEndpoint, during } = workload;
  const { log } = fates;
  const isOnSide = (row: number): boolean => sideOfOperation(row, sideByEndpoint, log) === side;

  // Of the nodes that the fault does not name, only those that got a request are listed.
  const targets = new Set(during.map((row) => log.targets[row]));
  const isListedNode = (endpoint: number): boolean => {
    if (endpoint >= workload.nodes || sideByEndpoint[endpoint] !== side) return false;
    return side !== UNNAMED_SIDE || targets.has(endpoint);
  };

  // A client is listed if it used only this side.
  const clientsHere = new Set(during.filter(isOnSide).map((row) => log.clients[row]!));
  const clientsElsewhere = new Set(during.filter((row) => !isOnSide(row)).map((row) => log.clients[row]!));

  const phases = filterRows(workload.phases, isOnSide);
  return {
    nodes: endpoints.filter((_, endpoint) => isListedNode(endpoint)),
    clients: endpoints.filter((_, endpoint) => clientsHere.has(endpoint) && !clientsElsewhere.has(endpoint)),
    operations: countOperations(fates, phases, workload.measuresStaleness),
    ...(isMostlyAnsweredElsewhere(phases.during, sideByEndpoint, log) && { isAnsweredElsewhere: true }),
  };
}

/** Whether most successes came from another side than the one that got the first request. */
function isMostlyAnsweredElsewhere(rows: readonly number[], sideByEndpoint: readonly number[], log: FateLog): boolean {
  const successes = rows.filter((row) => log.isCompleted(row) && log.responders[row]! >= 0);
  const crossed = successes.filter((row) => sideByEndpoint[log.responders[row]!] !== sideByEndpoint[log.targets[row]!]);
  return crossed.length > successes.length / 2;
}

/** Whether some operation did worse on one side than before the fault, and worse than on another side. */
function isOneSideWorse(sides: readonly SideImpact[]): boolean {
  const tested = sides.flatMap(({ operations }) => operations).filter(({ during }) => during.operations > 0);

  for (const { operation, before, during } of tested) {
    if (!isWorse(during, before)) continue;
    if (tested.some((other) => other.operation === operation && isWorse(during, other.during))) return true;
  }
  return false;
}
