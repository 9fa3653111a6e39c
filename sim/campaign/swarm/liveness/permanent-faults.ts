/**
 * The faults of a degraded liveness run, which last until its end. As many nodes go down as `swarm.tolerates` allows,
 * one after another, and the clients may be unable to reach some more. A temporary fault or a command around each
 * failure disturbs the failover.
 *
 * The run checks that the remaining nodes still make progress. A timescale is about how long the protocol takes to
 * react to a fault. `allows` says whether this run may use a kind of fault, and `stated` holds the user's own
 * settings.
 */
import type { Dice } from "../../../scenario/random/dice.ts";
import type { FaultWindow, RunContext } from "../context.ts";
import { clientCount, isFields, time, type Fields, type SwarmData } from "../data.ts";
import { sampleCommands } from "../faults/actions.ts";
import { stageOf } from "../faults/stage.ts";
import { featuresOfFault, OUTAGES } from "../features.ts";
import { brokenLinks } from "./broken-links.ts";
import { harmlessCommands, toleranceOf } from "./tolerance.ts";

/** The share of the failures that hit the leader, and not a random node. */
const LEADER_SHARE = 0.6;
/** The share of runs that lose their nodes from the start. The others lose them after the temporary faults. */
const EARLY_SHARE = 0.2;
/** The share of runs in which the clients cannot reach some further nodes. */
const UNREACHABLE_SHARE = 0.7;
/** The probability that a failure comes with a temporary fault, and that it comes with a command instead. */
const DISTURBED_SHARE = 0.8;
const COMMANDED_SHARE = 0.5;
/** In timescales: the time before each failure. */
const GAPS = [0.05, 1, 2, 3];

/** A client that chooses nodes at random could miss the deadline by sending every request to one that is down. */
export function withRotatingClients({ liveness, stated, exact = [] }: RunContext, data: SwarmData): SwarmData {
  const retry = data.workload?.["retry"];
  const isStated = exact.includes("workload") || stated.workload?.["retry"] !== undefined;
  if (liveness?.isDegraded !== true || isStated || !isFields(retry)) return data;
  return { ...data, workload: { ...data.workload, retry: { ...retry, rotate: true } } };
}

/** The items to add to `faults`, or none if the run is not degraded. `data` has the run's temporary faults. */
export function permanentFaults(context: RunContext, data: SwarmData, window: FaultWindow, dice: Dice): Fields[] {
  const { protocol, profile, swarm, stated, timescaleMs, allows } = context;
  if (context.liveness?.isDegraded !== true) return [];

  const { down, unreachable } = toleranceOf(protocol, context);
  // A stated `converged` would fail with a paused or isolated node.
  const kinds = ["crash", "crash", ...("expect" in stated ? [] : OUTAGES)].filter(
    (kind) => !swarm.without?.includes(kind),
  );

  const isEarly = dice.chance(EARLY_SHARE) && data.faults?.some((item) => "heal" in item) !== true;
  let atMs = isEarly ? 0 : window.untilMs + (window.restMs ?? 0) + 1;
  if (context.additional === "brokenLinks") return brokenLinks(context, down, atMs, dice);
  const nodes = dice.shuffle(context.nodes);
  const clients = Array.from({ length: clientCount(data.workload) }, (_, index) => `c${index + 1}`);

  const mayBlockClients = clients.length > 0 && allows("clientFaults") && allows("block");
  const isBlocked = mayBlockClients && dice.chance(UNREACHABLE_SHARE);
  const unreachableNodes = isBlocked ? nodes.slice(down, down + unreachable) : [];
  const items: Fields[] =
    unreachableNodes.length > 0 ? [{ at: time(atMs), block: { from: clients, to: unreachableNodes } }] : [];

  const commands = harmlessCommands(protocol).filter(allows);
  for (const node of kinds.length > 0 ? nodes.slice(0, down) : []) {
    atMs += timescaleMs * dice.pick(GAPS);
    const victim = profile.hasLeader && dice.chance(LEADER_SHARE) ? "leader" : node;
    const others =
      unreachableNodes.length > 0 ? unreachableNodes : dice.some(nodes.slice(down), dice.whole(1, nodes.length - down));
    const possibleDisturbances = disturbances(victim, others, atMs, timescaleMs, dice).filter((item) =>
      featuresOfFault(item).every(allows),
    );

    const mayCommand = commands.length > 0 && atMs > timescaleMs;
    if (mayCommand && dice.chance(COMMANDED_SHARE)) {
      items.push(...lastCommand(context, data, { commands, victim, others, atMs }, dice));
    } else if (possibleDisturbances.length > 0 && dice.chance(DISTURBED_SHARE)) {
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
 * Temporary faults around the victim's failure, to choose one from. The quorum now needs every other node, so each
 * must catch up, and repeat whatever was lost.
 */
function disturbances(
  victim: string,
  others: readonly string[],
  atMs: number,
  timescaleMs: number,
  dice: Dice,
): Fields[] {
  const before = { at: time(atMs - timescaleMs / 2), for: time(timescaleMs) };
  const after = { at: time(atMs), for: time(timescaleMs * dice.pick([2, 4])) };
  return [
    { ...before, block: { from: victim, to: others } },
    { ...before, block: { from: others, to: victim } },
    { ...after, block: { from: others, to: "all" } },
    { ...after, block: { from: "all", to: others } },
    { ...after, flaky: { nodes: "all", loss: "50%" } },
    { ...after, restart: others[0] },
  ];
}
