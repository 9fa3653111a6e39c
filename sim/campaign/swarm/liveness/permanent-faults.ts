/**
 * Generates faults that never end, for a "degraded" liveness run, which checks that the remaining nodes still make
 * progress. In a five-node Raft cluster, for example, two nodes crash for good, one after the other.
 *
 * `staysLive` says which nodes may go down, and `swarm.tolerates` how many more may be `unreachable` for the clients.
 * Around each failure there may be a temporary fault or a command, to disturb the failover.
 *
 * A timescale is about how long the protocol takes to react to a fault. `allows` says whether this run may use a
 * kind of fault, `stated` holds the user's own settings, and `dice` is the seeded random generator.
 */
import type { Dice } from "../../../scenario/random/dice.ts";
import { numberedNames } from "../../shrink/data.ts";
import type { FaultWindow, RunContext } from "../context.ts";
import { clientCount, isFields, time, type Fields, type SwarmData } from "../data.ts";
import { sampleCommands } from "../faults/actions.ts";
import { stageOf } from "../faults/stage.ts";
import { featuresOfFault, OUTAGES } from "../../../scenario/contract/features.ts";
import { brokenLinks } from "./broken-links.ts";
import { harmlessCommands, spareNodes, sufficienciesAtBoot } from "./tolerance.ts";
import { toleranceOf } from "../../../scenario/contract/sufficiency.ts";
import { excludes, assumedBounds } from "../../../scenario/contract/assumptions.ts";

/** The share of the failures that hit the leader, and not a random node. */
const LEADER_SHARE = 0.6;
/** The share of runs that lose their nodes from the start. The others lose them after the temporary faults. */
const EARLY_SHARE = 0.2;
/** The share of runs in which the clients cannot reach some further nodes. */
const UNREACHABLE_SHARE = 0.7;
/** The probabilities that a failure comes with a temporary fault, and with a command. The command is tried first. */
const DISTURBED_SHARE = 0.8;
const COMMANDED_SHARE = 0.5;
/** In timescales: the time before each failure. */
const GAPS = [0.05, 1, 2, 3];

/**
 * Makes the clients of a degraded run try the nodes in turn, unless the user configured their retries. A client
 * that chooses at random could miss the deadline by sending every request to a node that is down.
 */
export function withRotatingClients({ liveness, stated, exact = [] }: RunContext, data: SwarmData): SwarmData {
  const retry = data.workload?.["retry"];
  const isStated = exact.includes("workload") || stated.workload?.["retry"] !== undefined;
  if (liveness?.isDegraded !== true || isStated || !isFields(retry)) return data;
  return { ...data, workload: { ...data.workload, retry: { ...retry, rotate: true } } };
}

/** The items to add to `faults`, or none if the run is not degraded. `data` has the run's temporary faults. */
export function permanentFaults(context: RunContext, data: SwarmData, window: FaultWindow, dice: Dice): Fields[] {
  const { protocol, profile, stated, timescaleMs, allows } = context;
  if (context.liveness?.isDegraded !== true) return [];

  const { unreachable } = toleranceOf(protocol, context);
  const sufficiencies = sufficienciesAtBoot(protocol, data);
  // The ways to go down. "crash" is repeated to make it more likely. If the user wrote an `expect`, only crashes
  // are used, because a `converged` in it would fail with a paused or isolated node.
  const kinds = ["crash", "crash", ...("expect" in stated ? [] : OUTAGES)].filter((kind) => !excludes(protocol, kind));

  // A `heal` among the temporary faults would also end a permanent fault that began before it.
  const isEarly = dice.chance(EARLY_SHARE) && data.faults?.some((item) => "heal" in item) !== true;
  let atMs = isEarly ? 0 : window.untilMs + (window.restMs ?? 0) + 1;
  // In this variant of the run, links fail permanently.
  if (context.additional === "brokenLinks") {
    return brokenLinks(context, spareNodes(sufficiencies, context.nodes, dice).length, atMs, dice);
  }

  const order = dice.shuffle(context.nodes);
  const spare = spareNodes(sufficiencies, order, dice);
  const down = spare.length;
  const nodes = [...spare, ...order.filter((node) => !spare.includes(node))];
  const clients = numberedNames("c", clientCount(data.workload));

  const mayBlockClients = clients.length > 0 && allows("clientFaults") && allows("block");
  const isBlocked = mayBlockClients && dice.chance(UNREACHABLE_SHARE);
  const unreachableNodes = isBlocked ? nodes.slice(down, down + unreachable) : [];
  const items: Fields[] =
    unreachableNodes.length > 0 ? [{ at: time(atMs), block: { from: clients, to: unreachableNodes } }] : [];

  // The temporary faults may have used up the bound on outages.
  const mayDisturb = assumedBounds(protocol).outageMs === Infinity;
  const commands = harmlessCommands(protocol).filter(allows);
  for (const node of kinds.length > 0 ? nodes.slice(0, down) : []) {
    atMs += timescaleMs * dice.pick(GAPS);
    // With roles, the leader may be a node that the others cannot do without.
    const victim = protocol.roles === undefined && profile.hasLeader && dice.chance(LEADER_SHARE) ? "leader" : node;
    // The nodes that the disturbance affects: those that the clients cannot reach, or else a random subset of the
    // rest.
    const otherNodes =
      unreachableNodes.length > 0 ? unreachableNodes : dice.some(nodes.slice(down), dice.whole(1, nodes.length - down));
    const possibleDisturbances = disturbances(victim, otherNodes, atMs, timescaleMs, dice).filter((item) =>
      featuresOfFault(item).every(allows),
    );

    const mayCommand = mayDisturb && commands.length > 0 && atMs > timescaleMs;
    if (mayCommand && dice.chance(COMMANDED_SHARE)) {
      items.push(...lastCommand(context, data, { commands, victim, others: otherNodes, atMs }, dice));
    } else if (mayDisturb && possibleDisturbances.length > 0 && dice.chance(DISTURBED_SHARE)) {
      items.push(dice.pick(possibleDisturbances));
    }
    items.push({ at: time(atMs), [dice.pick(kinds)]: victim });
  }
  return items;
}

interface Outage {
  readonly commands: readonly string[];
  readonly victim: string;
  readonly others: readonly string[];
  readonly atMs: number;
}

/** The victim gets a command just before it fails, and its messages to some of the other nodes are blocked. */
function lastCommand(context: RunContext, data: SwarmData, outage: Outage, dice: Dice): Fields[] {
  const { commands, victim, others, atMs } = outage;
  const { timescaleMs, allows } = context;
  const stage = stageOf(context, data, { from: 0, until: 0, dice }, commands);
  const block = { at: time(atMs - timescaleMs / 2), for: time(timescaleMs), block: { from: victim, to: others } };
  const when = { at: time(atMs - timescaleMs / 4), for: time(timescaleMs / 4), to: victim };
  return [
    ...(allows("block") ? [block] : []),
    ...sampleCommands(commands, 1, stage).map((command) => ({ ...when, ...command })),
  ];
}

/**
 * The candidates for a temporary fault around the victim's failure. Once the victim is down, a quorum may need
 * every remaining node, so a node that missed messages has to catch up.
 */
function disturbances(
  victim: string,
  others: readonly string[],
  atMs: number,
  timescaleMs: number,
  dice: Dice,
): Fields[] {
  const aroundFailure = { at: time(atMs - timescaleMs / 2), for: time(timescaleMs) };
  const afterFailure = { at: time(atMs), for: time(timescaleMs * dice.pick([2, 4])) };
  return [
    { ...aroundFailure, block: { from: victim, to: others } },
    { ...aroundFailure, block: { from: others, to: victim } },
    { ...afterFailure, block: { from: others, to: "all" } },
    { ...afterFailure, block: { from: "all", to: others } },
    { ...afterFailure, flaky: { nodes: "all", loss: "50%" } },
    { ...afterFailure, restart: others[0] },
  ];
}
