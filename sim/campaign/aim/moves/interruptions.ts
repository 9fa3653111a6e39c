/**
 * Moves that interrupt a node in the middle of its work. Each has several actions, because single moves rarely line up
 * five actions in one order.
 */
import { readOperationOf } from "../../../scenario/workload/final.ts";
import type { Node } from "../../../world/node/node.ts";
import type { Fields } from "../../swarm/data.ts";
import type { FaultStart, WalkOperation } from "../actions.ts";
import { LONGEST_WAIT_NS } from "../learned.ts";
import { waitUntilQuiet } from "../passing-time.ts";
import { messagesOf, pickMessage, pickNode } from "../targets.ts";
import { waitForHandler, waitForRoutine, waitLong } from "../waits.ts";
import { UNTIL_HEALED, type Walker } from "../walker.ts";
import { leaveBehind, moveClocks } from "./clocks.ts";
import { holdMessage } from "./network.ts";
import { crash, endAtOnce, endFault } from "./nodes.ts";
import { healAndServe, invokeAny, invokeAt, update } from "./operations.ts";

/** A node crashes after some of its messages have left, and before the others do. */
export function crashWhileSending(walker: Walker): boolean {
  const { dice, walk, cluster } = walker;
  const sent = messagesOf(walker).filter(({ from }) => from < cluster.nodes.length);
  const senders = sent.map(({ from }) => from);
  const sender = pickNode(walker, ({ index, isUp }) => isUp && senders.includes(index));
  if (sender === undefined) return false;

  const receivers = [...new Set(sent.filter(({ from }) => from === walker.victim).map(({ to }) => to))];
  for (const receiver of dice.some(receivers, dice.whole(1, receivers.length))) {
    walker.begin({ dropMessage: { from: sender, to: walk.world.nameOf(receiver) } });
  }

  const start = crash(walker, sender);
  return dice.chance(0.3) ? endAtOnce(walker, start) : start !== undefined;
}

/** What a node is in the middle of. */
interface Unfinished {
  readonly node: number;
  /** The fault that holds its messages. */
  readonly hold?: FaultStart | undefined;
  readonly operation?: WalkOperation | undefined;
}

/**
 * A node is interrupted in the middle of something, and meets the rest of it after the others have moved on:
 *
 *     unfinished work ── restart, or outage until a failover or an expiry ── update elsewhere ── return
 *
 * In the return, the outage ends, the held messages arrive, and the node gets an operation, in any order.
 */
export function interrupt(walker: Walker): boolean {
  const { dice, cluster } = walker;
  if (walker.walk.hasOutage && dice.chance(0.7)) healAndServe(walker);

  const unfinished = dice.pick(BEGINNINGS)(walker);
  if (unfinished === undefined) return false;

  const { node, hold, operation } = unfinished;
  const key = operation?.key ?? dice.pick(cluster.keys);
  // What is held may be outdated before the interruption already.
  if (hold !== undefined && dice.chance(0.4)) {
    update(walker, { key, to: dice.pick(walker.walk.world.serving) });
    waitForRoutine(walker);
  }

  const role = walker.walk.signatures.roleOf(node);
  const hasJump = walker.limits.jumpNs > 0 && dice.chance(0.4);
  const outage = (hasJump ? expireEarly : dice.pick(INTERRUPTIONS))(walker, cluster.nodes[node]!);

  const otherNodes = walker.walk.world.serving.filter((other) => other !== node);
  if (dice.chance(0.75)) update(walker, { key, to: dice.pick(otherNodes.length > 0 ? otherNodes : [node]) });

  const steps = [
    () => outage && endFault(walker, outage),
    () => hold && endFault(walker, hold),
    () => invokeAt(walker, node, { key, ...(dice.chance(0.7) && operation) }),
  ];
  const read = () => invokeAt(walker, node, { key, f: readOperationOf(cluster.template.protocol) });
  for (const step of [...dice.shuffle([...steps, read]), read]) {
    if (step()) dice.pick(BETWEEN_STEPS)(walker);
  }

  walker.focusOn(node);
  // If the node has lost its role, it is worth giving that back.
  waitUntilQuiet(walker);
  const wasReplaced = walker.walk.signatures.roleOf(node) !== role;
  if (dice.chance(wasReplaced ? 0.7 : 0.2)) handOver(walker, node, role);
  return true;
}

/** Another node fails, preferably one that has this role, so that the successor may have to take over with what it has. */
function handOver(walker: Walker, successor: number, role: number | undefined): void {
  const { dice, walk } = walker;
  const isOther = ({ index, isUp }: Node): boolean => isUp && index !== successor;
  const hasRole = (node: Node): boolean => isOther(node) && walk.signatures.roleOf(node.index) === role;
  const failing = pickNode(walker, hasRole) ?? pickNode(walker, isOther);
  const outage = failing && (dice.chance(0.5) ? crash(walker, failing) : walker.begin({ isolate: failing }));
  if (!outage) return;

  // The successor gets an operation in its first moments in a new role.
  walker.forgetRoutine();
  const kind = walker.walk.signatures.kindOf(successor);
  walker.stopsAtHandler = () => walker.walk.signatures.kindOf(successor) !== kind;
  walker.runSteps(walker.habits.patience, LONGEST_WAIT_NS);
  walker.stopsAtHandler = undefined;
  invokeAt(walker, successor);
  walker.focusOn(successor);
}

const BEGINNINGS: readonly ((walker: Walker) => Unfinished | undefined)[] = [
  function anOperation(walker) {
    const name = pickNode(walker, ({ isUp }) => isUp);
    if (name === undefined) return undefined;

    // The node's messages to the others are held, or their answers, or nothing.
    const node = walker.victim;
    const link = walker.dice.pick([
      { from: "all", to: name },
      { from: "all", to: name },
      { from: name, to: "all" },
      undefined,
    ]);
    const hold = link && walker.learned.peers.has(node) ? walker.begin({ clog: link }, UNTIL_HEALED) : undefined;
    const operation = invokeAt(walker, node);
    waitUntilQuiet(walker);
    return { node, hold, operation };
  },

  function aHeldMessage(walker) {
    if (walker.dice.chance(0.4)) invokeAny(walker);
    const hold = holdMessage(walker, UNTIL_HEALED);
    if (hold === undefined) return undefined;

    const { nodes } = walker.cluster;
    const { from, to } = hold.fault.item["clog"] as { readonly from: string; readonly to: string };
    const ends = [from, to, to].map((name) => nodes.indexOf(name)).filter((node) => node >= 0);
    waitUntilQuiet(walker);
    return { node: walker.dice.pick(ends.length > 0 ? ends : [...nodes.keys()]), hold };
  },

  function aMessageInFlight(walker) {
    const message = pickMessage(walker);
    const node = walker.cluster.nodes.indexOf(message?.to ?? pickNode(walker)!);
    return node < 0 ? undefined : { node };
  },
];

/** Each returns the outage, if that is still active. */
const INTERRUPTIONS: readonly ((walker: Walker, node: string) => FaultStart | undefined)[] = [
  function restart(walker, node) {
    endAtOnce(walker, crash(walker, node));
    waitUntilQuiet(walker);
    return undefined;
  },
  (walker, node) => outlast(walker, node, { pause: node }),
  (walker, node) => outlast(walker, node, { crash: node }),
  (walker, node) => outlast(walker, node, { isolate: node }),
  (walker, node) =>
    outlast(walker, node, {
      block: walker.dice.pick([
        { from: node, to: "all" },
        { from: "all", to: node },
      ]),
    }),
  (walker, node) => outlast(walker, node, undefined),
];

/** A clock's jump takes the place of the wait: what the node relies on expires for the others, but not for it. */
function expireEarly(walker: Walker, node: string): FaultStart | undefined {
  const { dice } = walker;
  const outage = walker.begin(dice.chance(0.7) ? { isolate: node } : { pause: node }, UNTIL_HEALED);
  if (dice.chance(0.6)) leaveBehind(walker, node);
  else moveClocks(walker, node);

  walker.forgetRoutine();
  if (dice.chance(0.4)) waitLong(walker);
  return outage;
}

function outlast(walker: Walker, node: string, fault: Fields | undefined): FaultStart | undefined {
  const isCrash = fault !== undefined && "crash" in fault;
  const outage = isCrash ? crash(walker, node) : fault && walker.begin(fault, UNTIL_HEALED);
  walker.forgetRoutine();
  // Otherwise the update waits, for as long as a failover takes.
  if (walker.dice.chance(0.85)) waitLong(walker);
  return outage;
}

const BETWEEN_STEPS: readonly ((walker: Walker) => void)[] = [
  () => {},
  (walker) => walker.run(walker.walk.nowNs + walker.cluster.hopNs, 100),
  (walker) => walker.run(walker.walk.nowNs + walker.cluster.hopNs, 100),
  waitUntilQuiet,
  (walker) => waitForHandler(walker, { skipsRoutine: true }),
];
