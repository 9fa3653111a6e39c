/**
 * Extends a saved state of a random search by a few rounds. That extension is a *branch*: `tree.ts` restores the
 * state and calls `extend`.
 *
 * - A *round* is one *trigger* (a timer, an operation, a command, a crash or the release of a held message),
 *   followed by the deliveries that it causes. For example: n1's election timer fires, and the votes are exchanged.
 * - A round may be confined to a *group* of nodes, as if they were partitioned. Messages that enter or leave the
 *   group are *held*, which means left in flight.
 * - `walk.play` makes one move. Its `like` is the pending input to take, and `picks` its forced random choices
 *   (none here). `walk.sent` collects the messages sent, and `heardAt` is the step in which a node last received
 *   one.
 *
 * A branch is short, so it cannot waste rounds. This class learns which triggers change nothing, such as a request
 * to a follower, and mostly avoids them. It learns that for each *mode* of a node: a hash of the words in its
 * state, such as its role.
 */
import type { Dice } from "../scenario/random/dice.ts";
import type { Pending } from "./agenda.ts";
import type { Differences } from "./differences.ts";
import { groupOf, policies } from "./policy.ts";
import { hashOf, mix } from "./relations.ts";
import { giveCommand, invocationOf, MAX_COMMANDS, receiversOf, timerAmong } from "./triggers.ts";
import { MAX_CRASHES, Rounds } from "./rounds.ts";
import type { Walk } from "./walk.ts";

const MAX_DELIVERIES = 50;
const MAX_STEPS = 100;
/** A branch ends after this many wasted attempts. An impossible trigger counts 1, and a round without an effect 3. */
const MAX_IDLE = 30;
const MAX_READS = 2;
const SHARE = {
  /** The share of branches that use the plain scheduler, `Rounds`, instead of this class. */
  ordinary: 0.25,
  /** The share of branches that have no groups. */
  open: 0.6,
  /** The share of branches that first deliver what their state has just sent. */
  resumed: 0.4,
  /** The probability of trying a trigger that has recently had no effect. */
  futile: 0.05,
  /** The probability of firing a keyed timer whose key is not in `#subjects`. */
  otherKey: 0.2,
  /** The probability that a broadcast first reaches the nodes that have gone longest without a message. */
  leastInformed: 0.4,
  /** The probability that a released message arrives just before its receiver's next timer. */
  late: 0.25,
  /** The probability of each read at the end of a branch. */
  read: 0.5,
};
/** The weight of the latest round in a trigger's rate of effect. */
const LEARNING_RATE = 0.05;

/** How a branch delivers messages. */
interface DeliveryStyle {
  /** No groups: each broadcast reaches whichever quorum responds first. */
  readonly isOpen: boolean;
  readonly isDepthFirst: boolean;
  /** The probability that a message is held even within the group. */
  readonly holdShare: number;
  /** The probability that a round ends before a delivery. It is three times that before a broadcast. */
  readonly stopShare: number;
}

/** Delivers everything within the group, without stopping early. */
const DELIVER_ALL: DeliveryStyle = { isOpen: false, isDepthFirst: true, holdShare: 0, stopShare: 0 };

/** Plays one trigger, and returns the endpoint at which the round begins. Undefined if it is impossible or skipped. */
type Trigger = () => number | undefined;

export class Branches {
  readonly #walk: Walk;
  readonly #differences: Differences;
  readonly #dice: Dice;
  readonly #triggers: readonly { readonly item: Trigger; readonly weight: number }[];
  readonly #maxInvocations: number;
  readonly #duplicateShare: number;
  /** By a hash of a trigger's name and its node's mode: a moving average of how often it has had an effect. */
  readonly #effectRates = new Map<number, number>();
  /** The key in `#effectRates` of the trigger that was considered last. */
  #lastTried = 0;
  /** The keys or instances that the last move before the branch was about. Timers for these are preferred. */
  #subjects: readonly string[] = [];
  /** Messages between these hosts and the others are held. */
  #group: readonly number[] | undefined;

  constructor(walk: Walk, differences: Differences, dice: Dice) {
    const { commands, workload, limits } = walk.setup;
    this.#walk = walk;
    this.#differences = differences;
    this.#dice = dice;
    this.#maxInvocations = dice.pick([3, 4, 6]);
    this.#duplicateShare = dice.pick([0, 0, 0.15]);
    this.#triggers = [
      { item: () => this.#fire(), weight: 2.5 },
      { item: () => this.#invoke(), weight: workload.clients > 0 ? 1.5 : 0 },
      { item: () => this.#command(), weight: commands.length > 0 ? 2 : 0 },
      { item: () => this.#crash(), weight: limits.crashingNodes > 0 ? dice.pick([0, 0.3, 0.3, 1]) : 0 },
      { item: () => this.#release(), weight: 2.5 },
    ];
  }

  /** `sent` is what the last move before the saved state has sent. */
  extend(sent: readonly Pending[]): void {
    const walk = this.#walk;
    const dice = this.#dice;
    const rounds = dice.pick([2, 4]);
    // A twin is a second instance of a node, which makes it Byzantine.
    const hasTwins = walk.setup.topology.siblings.size > 0;
    walk.sent = sent.slice();

    const hasJustBooted = walk.moves.length === 1;
    if (hasTwins || hasJustBooted || dice.chance(SHARE.ordinary)) {
      const policy = hasTwins ? dice.pick([policies.quorums, policies.split]) : policies.preemptions;
      return new Rounds(walk, policy(walk, dice), dice).take((hasTwins ? 3 : 2) * rounds, MAX_STEPS);
    }

    const isOpen = dice.chance(SHARE.open);
    const shares = { holdShare: dice.pick([0, 0, 0.15]), stopShare: dice.pick([0, 0.05, 0.1]) };
    const style = { isOpen, isDepthFirst: isOpen || dice.pick([true, false]), ...shares };
    this.#subjects = this.#differences.seen[this.#lastReceiver ?? -1]?.subjects ?? [];
    this.#group = undefined;

    if (sent.length > 0 && dice.chance(SHARE.resumed)) this.#deliver(sent[0]!.from, style);
    this.#takeRounds(rounds, style);
    this.#read();
  }

  get #lastReceiver(): number | undefined {
    const last = this.#walk.moves.at(-1)!;
    return "like" in last ? last.like.to : undefined;
  }

  /** Takes rounds until `rounds` of them have had an effect: a changed state, or a successful operation. */
  #takeRounds(rounds: number, style: DeliveryStyle): void {
    const walk = this.#walk;
    const regroups = this.#dice.pick([false, true, true]);
    const lastStep = walk.steps - walk.idleSteps + MAX_STEPS;
    const effectCount = (): number => this.#differences.changes + walk.successes;
    let roundsLeft = rounds;
    let idle = 0;
    while (roundsLeft > 0 && idle < MAX_IDLE && !walk.isOver) {
      const before = effectCount();
      walk.sent = [];
      this.#lastTried = 0;
      const startEndpoint = this.#dice.weigh(this.#triggers)();
      if (startEndpoint === undefined) {
        idle += 1;
        continue;
      }

      if (regroups) this.#group = undefined;
      this.#deliver(startEndpoint, style);

      const hasEffect = effectCount() > before;
      const rate = this.#effectRates.get(this.#lastTried) ?? 1;
      this.#effectRates.set(this.#lastTried, rate + LEARNING_RATE * (Number(hasEffect) - rate));
      if (hasEffect) roundsLeft -= 1;
      else idle += 3;
      if (walk.steps - walk.idleSteps > lastStep) return;
    }
  }

  /** May end the branch with reads: damage to the data violates a consistency level only once a client has seen it. */
  #read(): void {
    const walk = this.#walk;
    if (walk.setup.levels.length === 0 || walk.successes === 0) return;
    for (let left = MAX_READS; left > 0 && this.#dice.chance(SHARE.read); left -= 1) {
      walk.sent = [];
      this.#group = undefined;
      const startEndpoint = this.#invoke("read");
      if (startEndpoint !== undefined) this.#deliver(startEndpoint, DELIVER_ALL);
    }
  }

  #groupAround(startEndpoint: number, { isOpen }: DeliveryStyle): readonly number[] {
    // An empty group has no boundary, so it holds no message.
    return isOpen ? [] : groupOf(this.#walk, startEndpoint, (node) => this.#walk.hosts[node]!.heardAt, this.#dice);
  }

  /** Delivers what the trigger has sent, and what those deliveries send in turn. */
  #deliver(startEndpoint: number, style: DeliveryStyle): void {
    const walk = this.#walk;
    const dice = this.#dice;
    const { isDepthFirst, stopShare } = style;
    const queue: Pending[] = [];
    this.#group ??= this.#groupAround(startEndpoint, style);

    for (let left = MAX_DELIVERIES; left > 0 && !walk.isOver; left -= 1) {
      const [first, second] = walk.sent;
      // Before a broadcast, the round may end or move to another group.
      if (second !== undefined && dice.chance(3 * stopShare)) return;
      if (second !== undefined && dice.chance(3 * stopShare)) this.#group = this.#groupAround(second.from, style);
      if (first !== undefined) this.#enqueue(queue, style);

      const pending = isDepthFirst ? queue.pop() : queue.shift();
      if (pending === undefined || dice.chance(stopShare)) return;
      const type = dice.chance(this.#duplicateShare) && walk.canDuplicate(pending) ? "duplicate" : "take";
      // On an ordered link, the move delivers the oldest message, whichever it names.
      if (pending.isWaiting || walk.setup.isOrdered.nodes) walk.play({ type, like: pending, picks: [] });
    }
  }

  /** Moves the last step's messages into the queue, except those that are held. */
  #enqueue(queue: Pending[], { isOpen, isDepthFirst, holdShare }: DeliveryStyle): void {
    const { hosts, sent } = this.#walk;
    const dice = this.#dice;
    const group = this.#group!;
    // Once a node broadcasts again or replies to its client, the rest of its last broadcast stays in flight.
    const sender = sent[0]!.from;
    // Endpoints after the hosts are clients without a program.
    const hasMovedOn = sent.length > 1 || sent[0]!.to >= hosts.length;
    if (hasMovedOn && isDepthFirst) while (queue.at(-1)?.from === sender) queue.pop();

    const order = dice.shuffle(sent);
    if (order.length > 1 && isOpen && dice.chance(SHARE.leastInformed)) {
      order.sort((a, b) => (hosts[b.to]?.heardAt ?? 0) - (hosts[a.to]?.heardAt ?? 0));
    }

    for (const message of order) {
      const isBetweenHosts = Math.max(message.from, message.to) < hosts.length;
      const entersOrLeavesGroup = isBetweenHosts && group.includes(message.from) !== group.includes(message.to);
      if (!entersOrLeavesGroup && !dice.chance(holdShare)) queue.push(message);
    }
    this.#walk.sent = [];
  }

  /**
   * Tries a trigger with about the probability that it recently had an effect, on nodes in the same mode as this
   * one.
   */
  #shouldTry(name: string, node: number): boolean {
    this.#lastTried = mix(hashOf(name), this.#differences.seen[node]?.mode ?? 1);
    return this.#dice.chance(SHARE.futile + (this.#effectRates.get(this.#lastTried) ?? 1));
  }

  #targetOf(name: string, nodes: readonly number[]): number | undefined {
    return this.#dice.shuffle(nodes).find((node) => this.#shouldTry(name, node));
  }

  #fire(): number | undefined {
    const walk = this.#walk;
    if (walk.agenda.timers.length === 0) return undefined;
    const { name, key } = this.#dice.pick(walk.agenda.timers);
    const sameTimers = walk.agenda.timers.filter((timer) => timer.name === name && timer.key === key);
    const pending = timerAmong(sameTimers, this.#dice);

    const isClientWithoutProgram = pending.to >= walk.hosts.length;
    const isOfOtherKey = pending.key !== "" && pending.request === undefined && !this.#subjects.includes(pending.key);
    let share = 1;
    if (isClientWithoutProgram) share = SHARE.futile;
    else if (isOfOtherKey) share = SHARE.otherKey;
    if (!this.#dice.chance(share)) return undefined;
    if (!walk.canFire(pending) || !this.#shouldTry(pending.name, pending.to)) return undefined;

    walk.play({ type: "take", like: pending, picks: [] });
    return pending.to;
  }

  /** `wanted` is the preferred operation, for the final reads, which may exceed the usual limit. */
  #invoke(wanted?: string): number | undefined {
    const walk = this.#walk;
    const { workload, topology } = walk.setup;
    const idle = walk.clients.filter(({ current }, at) => at < workload.clients && current === undefined);
    const limit = this.#maxInvocations + (wanted ? MAX_READS : 0);
    if (idle.length === 0 || walk.invocations >= limit) return undefined;

    const client = this.#dice.pick(idle);
    const choice = invocationOf(walk, this.#dice, client.index - topology.nodeCount, wanted);
    const target = choice && this.#targetOf(choice.f, walk.serving);
    if (choice === undefined || target === undefined) return undefined;

    const node = client.targetFor(target);
    walk.play({ type: "invoke", client: client.index, node, choice, fresh: walk.invocations + 1, picks: [] });
    return topology.hasPrograms ? client.index : node;
  }

  #command(): number | undefined {
    const walk = this.#walk;
    if (walk.commands >= MAX_COMMANDS) return undefined;
    const command = this.#dice.pick(walk.setup.commands);
    const node = this.#targetOf(command.name, receiversOf(walk, command));
    return node === undefined ? undefined : giveCommand(walk, command, node);
  }

  /** Crashes a random node, or the last receiver. */
  #crash(): number | undefined {
    const walk = this.#walk;
    const randomNode = this.#dice.pick(walk.members);
    const lastReceiver = walk.members[this.#lastReceiver ?? randomNode] ?? randomNode;
    const node = this.#dice.pick([randomNode, lastReceiver]);
    if (walk.crashed.length >= MAX_CRASHES || !walk.canCrash(node)) return undefined;
    walk.play({ type: "crash", node, picks: [] });
    return node;
  }

  /** Delivers a random held message or one of its sender's latest, and sometimes the rest of that broadcast. */
  #release(): number | undefined {
    const walk = this.#walk;
    const dice = this.#dice;
    if (walk.agenda.inFlight.length === 0) return undefined;

    // `serial` numbers the inputs in order, so the messages of one broadcast are less than a cluster's size apart.
    const sentWith = ({ from, serial }: Pending): Pending[] =>
      walk.agenda.inFlight.filter(
        (other) => other.from === from && Math.abs(other.serial - serial) < walk.members.length,
      );
    const randomMessage = dice.pick(walk.agenda.inFlight);
    const latestOfSender = walk.agenda.inFlight.findLast(({ from }) => from === randomMessage.from)!;
    const recentMessage = dice.pick(sentWith(latestOfSender));
    const pending = dice.pick([randomMessage, recentMessage]);
    if (!this.#shouldTry(pending.name, pending.to)) return undefined;

    walk.play({ type: "take", like: pending, isLate: walk.style.isTimed && dice.chance(SHARE.late), picks: [] });
    if (dice.pick([true, false])) walk.sent.push(...sentWith(pending).filter(({ name }) => name === pending.name));
    this.#group = undefined;
    return dice.pick([pending.to, pending.from]);
  }
}
