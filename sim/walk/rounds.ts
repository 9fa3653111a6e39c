/**
 * Extends a walk by rounds under one policy. A *round* is one trigger, followed by the deliveries that it causes. The
 * policy decides which of those messages are *held*, that is, left in flight until a later round *releases* them.
 *
 * A trigger is a timer, an operation, a crash, a release, an operator's command, or a *probe*: an operation that
 * reaches only the least up-to-date majority. The weights of the triggers differ from walk to walk. A constant named
 * `…_SHARE` is a probability.
 *
 * A walk is one random schedule (see `walk.ts`). `walk.sent` holds the messages of its last step, a move's `like`
 * is the pending input that it selects, and `heardAt` is the step in which a node last received a message. If the
 * policy `preempts`, rounds are delivered as *threads*, which may be suspended halfway and resumed later (see
 * `deliveries.ts`).
 */
import type { Dice } from "../scenario/random/dice.ts";
import type { Pending } from "./agenda.ts";
import { Interleaved, Threads, type Deliveries } from "./deliveries.ts";
import type { Move } from "./moves.ts";
import type { Policy } from "./policy.ts";
import { giveCommand, invocationOf, MAX_COMMANDS, receiversOf, timerAmong } from "./triggers.ts";
import type { Walk } from "./walk.ts";

type Trigger = "timer" | "invoke" | "probe" | "crash" | "release" | "command";

export const MAX_CRASHES = 4;
/** A walk ends once so many triggers in a row were not possible. */
const MAX_IDLE = 8;
/** How often an operation follows right after one has succeeded. */
const PROBE_SHARE = 0.5;
const PROBE_READ_SHARE = 0.7;
/** How often a release waits for the last moment before a timer of the receiver. */
const LATE_SHARE = 0.25;
/** How often a request goes to a leader, or else to the node that the policy focuses on. */
const LEADER_SHARE = 0.8;
const FOCUS_SHARE = 0.7;
/** With threads: how often a request goes to another node than the last round's. */
const RIVAL_SHARE = 0.7;
/** With threads: how often a release delivers a single held message, instead of resuming a thread. */
const STRAY_SHARE = 0.1;
/** The most messages in one release, and in one round. */
const MAX_RELEASED = 6;
const MAX_DELIVERIES = 80;
/** Most releases are of one of the newest messages. */
const RECENT = 4;

export class Rounds {
  readonly #walk: Walk;
  readonly #policy: Policy;
  readonly #dice: Dice;
  readonly #triggers: readonly { readonly item: Trigger; readonly weight: number }[];
  readonly #duplicateShare: number;
  readonly #crashShare: number;
  /** How many operations may be in progress, and how many there may be in all. */
  readonly #maxOpen: number;
  readonly #maxInvocations: number;
  readonly #timerWeights = new Map<string, number>();
  readonly #threads: Threads | undefined;
  readonly #deliveries: Deliveries;
  /** The endpoint at which the last round began. */
  #starter = -1;
  /** The receiver of the last message that was released, or that a thread delivered. */
  #latest: number | undefined;
  /** Whether the last round released a message, or was preempted. */
  #hasReleased = false;
  /** During a probe: the nodes that it does not reach. */
  #avoided: readonly number[] | undefined;
  /** The walk's successful operations before the last round. */
  #successes: number;

  constructor(walk: Walk, policy: Policy, dice: Dice) {
    this.#walk = walk;
    this.#policy = policy;
    this.#dice = dice;
    const hasClients = walk.setup.workload.clients > 0;

    // Without clients, only timers start anything.
    let timerWeights = hasClients ? [0.1, 0.5, 2] : [1, 2, 4];
    if (policy.releasesAll) timerWeights = [2, 4, 8];
    const releaseWeights = policy.preempts ? [1, 3] : [2, 5];
    this.#triggers = [
      { item: "timer", weight: dice.pick(timerWeights) },
      { item: "invoke", weight: hasClients ? dice.pick([1, 2]) : 0 },
      { item: "crash", weight: dice.pick([0, 0, 0.3, 1]) },
      { item: "release", weight: policy.releasesAll ? 1 : dice.pick(releaseWeights) },
      { item: "command", weight: walk.setup.commands.length > 0 ? dice.pick([0.3, 1, 2]) : 0 },
    ];

    this.#crashShare = dice.pick(policy.crashShares);
    // These policies interleave the messages of several operations, so they put no limit on those in progress.
    const needsConcurrency = policy.overlap > 0 || policy.releasesAll || policy.preempts;
    this.#maxOpen = needsConcurrency ? Infinity : dice.pick([1, 2, Infinity]);
    this.#maxInvocations = walk.invocations + dice.pick(walk.setup.topology.hasPrograms ? [2, 3, 6] : [4, 8]);
    this.#successes = walk.successes;
    this.#duplicateShare = dice.pick([0, 0, 0, 0.15]);
    this.#threads = policy.preempts === true ? new Threads(walk, dice) : undefined;
    this.#deliveries = this.#threads ?? new Interleaved(dice, policy.overlap);
  }

  /** Takes this many rounds, or fewer if they exceed `maxSteps`. */
  take(rounds: number, maxSteps: number): void {
    const walk = this.#walk;
    const lastStep = walk.steps - walk.idleSteps + maxSteps;
    const hasRoom = (): boolean => walk.steps - walk.idleSteps < lastStep && !walk.isOver;
    let roundsLeft = rounds;
    let idle = 0;
    while (roundsLeft > 0 && idle < MAX_IDLE && hasRoom()) {
      if (this.next()) {
        roundsLeft -= 1;
        idle = 0;
      } else idle += 1;
    }
  }

  /** Takes one round. Returns false if its trigger was not possible. */
  next(): boolean {
    const walk = this.#walk;
    const dice = this.#dice;
    const before = walk.moves.length;
    const trigger = this.#reaction() ?? dice.weigh(this.#triggers);
    // The first round also delivers what the boots have sent.
    if (walk.moves.length > 1) walk.sent = [];
    this.#avoided = undefined;

    if (trigger === "timer") this.#fire();
    else if (trigger === "invoke") this.#invoke();
    else if (trigger === "probe") this.#probe();
    else if (trigger === "crash") this.#crash();
    else if (trigger === "command") this.#command();
    else this.#release();
    if (walk.moves.length === before) return false;

    // A policy that heals now delivers everything in flight.
    if (this.#policy.heals?.() === true) {
      this.#deliveries.clear();
      walk.sent = [...walk.agenda.inFlight];
    }
    this.#enqueueSent(0);

    for (let left = MAX_DELIVERIES; left > 0 && !walk.isOver; left -= 1) {
      const next = this.#deliveries.next();
      if (next === undefined) break;
      this.#deliver(next.message);
      if (this.#threads !== undefined && next.message.to !== this.#starter) this.#latest = next.message.to;
      this.#enqueueSent(next.depth + 1);
    }
    this.#hasReleased ||= this.#threads?.isPreempted === true;
    return true;
  }

  /**
   * The trigger that the last round suggests, if any. After a client received an acknowledgement, a probe may show that
   * a majority lacks the write. After a node received a late message, a crash may make it forget that message.
   */
  #reaction(): Trigger | undefined {
    const { successes } = this.#walk;
    const hasSucceeded = successes > this.#successes;
    const hasReleased = this.#hasReleased;
    this.#successes = successes;
    this.#hasReleased = false;
    if (hasSucceeded && this.#dice.chance(PROBE_SHARE)) return "probe";
    return hasReleased && this.#dice.chance(this.#crashShare) ? "crash" : undefined;
  }

  /** Queues the last step's messages, except held ones. `depth` counts the deliveries between the trigger and them. */
  #enqueueSent(depth: number): void {
    const { sent } = this.#walk;
    if (sent.length === 0) return;
    const deliverable = sent.filter((message) => !this.#holds(message, depth));
    this.#deliveries.add(deliverable, depth);
    this.#walk.sent = [];
  }

  #holds(message: Pending, depth: number): boolean {
    const avoided = this.#avoided;
    if (avoided === undefined) return this.#policy.holds(message, depth);
    return avoided.includes(message.from) || avoided.includes(message.to);
  }

  #deliver(like: Pending, isLate = false): void {
    const walk = this.#walk;
    // On an ordered link, the move delivers the oldest message, whichever it names.
    if (!like.isWaiting && !walk.setup.isOrdered.nodes) return;
    const isDuplicated = this.#duplicateShare > 0 && walk.canDuplicate(like) && this.#dice.chance(this.#duplicateShare);
    walk.play({ type: isDuplicated ? "duplicate" : "take", like, isLate, picks: [] });
  }

  #start(starter: number, move: Move): void {
    this.#starter = starter;
    this.#policy.begin(starter);
    this.#walk.play(move);
  }

  /** Chooses a timer's name first, because a few timers, such as a leader's, may matter as much as many others. */
  #fire(): void {
    const dice = this.#dice;
    const timers = this.#walk.agenda.timers.filter((timer) => this.#walk.canFire(timer));
    if (timers.length === 0) return;

    const names = [...new Set(timers.map(({ name }) => name))];
    for (const name of names) if (!this.#timerWeights.has(name)) this.#timerWeights.set(name, dice.pick([1, 4, 8]));
    const chosen = dice.weigh(names.map((item) => ({ item, weight: this.#timerWeights.get(item)! })));
    const candidates = timers.filter(({ name }) => name === chosen);
    const like = timerAmong(candidates, dice);

    this.#start(like.to, { type: "take", like, picks: [] });
  }

  /** An operation, usually a read, that reaches only the majority that has gone longest without a message. */
  #probe(): void {
    const { members, serving, hosts } = this.#walk;
    const byRecency = this.#dice.shuffle(members).sort((a, b) => hosts[a]!.heardAt - hosts[b]!.heardAt);
    const majority = (members.length >> 1) + 1;
    const avoided = byRecency.slice(majority);
    const targets = serving.filter((node) => !avoided.includes(node));
    if (targets.length === 0) return;
    this.#avoided = avoided;
    this.#invoke(targets, this.#dice.chance(PROBE_READ_SHARE) ? "read" : undefined);
  }

  /** The nodes to choose a request's receiver from: usually the leaders, a rival of the last starter, or the focus. */
  #likelyTargets(serving = this.#walk.serving): readonly number[] {
    const { hosts } = this.#walk;
    const leaders = serving.filter((node) => hosts[node]!.runtime.actor.state["role"] === "leader");
    if (leaders.length > 0 && this.#dice.chance(LEADER_SHARE)) return leaders;

    const mayChooseRival = this.#threads !== undefined && serving.length > 1;
    if (mayChooseRival && this.#dice.chance(RIVAL_SHARE)) return serving.filter((node) => node !== this.#starter);

    const focus = this.#policy.focus?.() ?? -1;
    return serving.includes(focus) && this.#dice.chance(FOCUS_SHARE) ? [focus] : serving;
  }

  /** `wanted` is the preferred operation. */
  #invoke(targets = this.#likelyTargets(), wanted?: string): void {
    const walk = this.#walk;
    const dice = this.#dice;
    const { workload, topology } = walk.setup;
    const idle = walk.clients.slice(0, workload.clients).filter(({ current }) => current === undefined);
    if (idle.length === 0 || walk.invocations >= this.#maxInvocations) return;
    const inProgress = workload.clients - idle.length;
    if (inProgress >= this.#maxOpen) return;

    const client = dice.chance(0.5) ? idle[0]! : dice.pick(idle);
    const choice = invocationOf(walk, dice, client.index - topology.nodeCount, wanted);
    if (choice === undefined) return;

    const node = client.targetFor(dice.pick(targets));
    const move = { client: client.index, node, choice, fresh: walk.invocations + 1, picks: [] };
    this.#start(topology.hasPrograms ? client.index : node, { type: "invoke", ...move });
  }

  #command(): void {
    const { setup, commands } = this.#walk;
    if (commands >= MAX_COMMANDS || setup.commands.length === 0) return;
    const command = this.#dice.pick(setup.commands);
    const node = this.#dice.pick(this.#likelyTargets(receiversOf(this.#walk, command)));
    this.#starter = giveCommand(this.#walk, command, node);
    this.#policy.begin(this.#starter);
  }

  /** Often crashes the node that has just received a late message, because it knows something that others do not. */
  #crash(): void {
    const walk = this.#walk;
    const dice = this.#dice;
    const { nodeCount } = walk.setup.topology;
    const isAimed = this.#latest !== undefined && this.#latest < nodeCount && dice.chance(0.8);
    const node = isAimed ? this.#latest! : dice.whole(0, nodeCount - 1);
    if (walk.crashed.length < MAX_CRASHES) this.#start(node, { type: "crash", node, picks: [] });
  }

  /** Delivers a held message or, with threads, usually resumes a preempted round. */
  #release(): void {
    const dice = this.#dice;
    if (this.#threads !== undefined && !dice.chance(STRAY_SHARE)) {
      const next = this.#threads.resume();
      if (next !== undefined) this.#deliver(next);
      return;
    }

    const held = this.#walk.agenda.inFlight;
    if (held.length === 0) return;
    const message = dice.pick(dice.chance(0.7) ? held.slice(-RECENT) : held);
    this.#latest = message.to;
    this.#hasReleased = true;
    this.#policy.begin(message.from);
    const isLate = this.#walk.style.isTimed && dice.chance(LATE_SHARE);
    if (!this.#policy.releasesAll) return this.#deliver(message, isLate);

    // Also release the sender's other messages of this type that the policy lets through now.
    const isRelated = ({ from, name }: Pending): boolean => from === message.from && name === message.name;
    const related = held.filter((candidate) => isRelated(candidate) && !this.#policy.holds(candidate, 0));
    const [first, ...others] = related.slice(-MAX_RELEASED);
    this.#deliveries.add(others, 0);
    this.#deliver(first ?? message, isLate);
  }
}
