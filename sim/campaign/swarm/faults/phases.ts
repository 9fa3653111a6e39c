/**
 * Generates the faults of a run with episodes (see `episodes.ts`). An episode is a series of instants (boundaries) at
 * which faults start and end, and a phase is the time between two of them. An "ingredient" generates one kind of fault
 * for a phase, and each run chooses how often it uses each ingredient.
 *
 * Each fault is an item as in a scenario file. `clog` holds messages back until it ends, `when` starts a fault on an
 * event, and "emitter" is the node of that event. A route is a message type with its kinds of sender and receiver (its
 * parties). The `stage` has the cluster (`scene`), the window of time that faults may use, and the random generator
 * (`dice`).
 *
 * Times are in milliseconds. The order in which `dice` is used determines a seed's scenario. A value that is repeated
 * in a list for `dice.pick` is more likely.
 */
import type { Episode, FaultWindow, RunContext } from "../context.ts";
import { time, type Fields } from "../data.ts";
import { factor, type Factor } from "../design.ts";
import { hopMs } from "../episodes.ts";
import { anyTarget, crashOf, type Stage } from "./patterns.ts";
import type { RunKind } from "../run-kinds.ts";
import { anyRoute, routesOf, type Party, type Route } from "./traffic.ts";

const MAX_JITTER_HOPS = 60;

interface Phase {
  readonly stage: Stage;
  /** The mean latency of a message. */
  readonly hop: number;
  /** About how long the protocol takes to react to a fault. */
  readonly timescale: number;
  readonly start: number;
  readonly end: number;
  /** The end of the phase that comes this many after this one, or of the episode. */
  readonly endAfter: (phases: number) => number;
  /** The same, but it continues through later episodes. */
  readonly laterBoundary: (boundaries: number) => number;
  readonly newName: (prefix: string) => string;
  readonly anyRoute: () => Route | undefined;
}

type Ingredient = (phase: Phase) => Fields[];

/** `item` from `start` to `end`, truncated to the window. Empty if no time is left. */
function faultBetween({ stage }: Phase, start: number, end: number, item: Fields): Fields[] {
  const at = Math.max(stage.from, Math.floor(start));
  const until = Math.min(stage.until, Math.floor(end));
  return until > at ? [{ at: time(at), for: time(until - at), ...item }] : [];
}

/** A time exactly at the boundary, or up to six hops later, while the exchanges that start there are in progress. */
const soonAfter = ({ stage: { dice }, hop }: Phase, at: number): number =>
  at + (dice.chance(0.5) ? 0 : dice.whole(1, 6 * hop));

/** A node is unreachable, in one direction or both, until a boundary. */
function outage(phase: Phase): Fields[] {
  const { stage } = phase;
  const { dice, scene, leaders } = stage;
  const target = leaders.length > 0 && dice.chance(0.5) ? dice.pick(leaders) : dice.pick(scene.nodes);
  const item = dice.pick([
    { clog: target },
    { clog: target },
    { clog: { from: target, to: "rest" } },
    { clog: { from: "rest", to: target } },
    { clog: { link: [target, "random"] } },
    { isolate: target },
    { isolate: target },
    { pause: target },
    crashOf(target, dice),
  ]);
  return faultBetween(phase, soonAfter(phase, phase.start), phase.endAfter(dice.pick([0, 0, 0, 1, 2])), item);
}

/** Nodes lose their memory, and are back in time for the messages that are released at the boundary. */
function restart(phase: Phase): Fields[] {
  const { dice, scene } = phase.stage;
  const several = scene.hasLeader ? "followers" : "majority";
  const target = dice.pick(["random", "random", anyTarget(phase.stage), several]);
  const at = dice.chance(0.5) ? phase.start : soonAfter(phase, phase.start);
  // The node is down for 1 ms, just before `at`.
  return faultBetween(phase, at - 2, at - 1, crashOf(target, dice));
}

/** A selector for all endpoints that could be this party, or for one of them. */
function selectorOf({ dice, scene, clients }: Stage, party: Party | undefined, isOne: boolean): unknown {
  if (party === "client") return isOne ? dice.pick(clients) : clients;
  if (party === undefined || party === "node") return isOne ? dice.pick(scene.nodes) : "all";
  return isOne ? `random(${party.slice("role ".length)})` : "all";
}

/** Selects a route's messages, from one sender or all, and to one receiver or all. */
function messagesOf(stage: Stage, { message, from, to }: Route): Fields {
  const [isOneSender, isOneReceiver] = stage.dice.pick([
    [true, true],
    [true, false],
    [false, true],
    [false, false],
  ] as const);
  return { from: selectorOf(stage, from, isOneSender), to: selectorOf(stage, to, isOneReceiver), message };
}

/** `when` and `between` for a fault that `event` starts from `start` to `end`. Undefined if `length` would not fit. */
function triggerOn({ stage }: Phase, event: string, start: number, end: number, length = 0): Fields | undefined {
  const from = Math.floor(start);
  const until = Math.min(stage.until, Math.floor(end + length));
  return until - from > length ? { when: event, between: [time(from), time(until)] } : undefined;
}

/** The event that releases held messages: a send of the same type, an event of the protocol, or any other send. */
function releaseEvent({ stage: { dice, events }, anyRoute }: Phase, { message }: Route): string {
  if (dice.chance(0.4)) return `sent(${message})`;
  return events.length > 0 && dice.chance(0.5) ? dice.pick(events) : `sent(${anyRoute()?.message ?? message})`;
}

/** Messages of one type arrive in a later phase or episode: at a boundary, or right after an event. */
function lateMessages(phase: Phase): Fields[] {
  const { stage, start, laterBoundary } = phase;
  const { dice } = stage;
  const route = phase.anyRoute();
  if (route === undefined) return [];

  const isSingle = dice.chance(0.7);
  const clog = { ...messagesOf(stage, route), ...(isSingle && { count: dice.pick([1, 1, 2]) }) };
  const boundariesLater = dice.pick(isSingle ? [0, 1, 1, 2, 3, 5] : [0, 0, 1]);

  const releaseFrom = laterBoundary(boundariesLater);
  const releaseBy = laterBoundary(boundariesLater + 3);
  const trigger = dice.chance(0.5) ? triggerOn(phase, releaseEvent(phase, route), releaseFrom, releaseBy) : undefined;
  if (trigger === undefined) return faultBetween(phase, start, soonAfter(phase, releaseFrom), { clog });

  // Hold the messages until `releaseBy` at the latest, with a `heal` that the event may trigger earlier.
  const name = phase.newName(`late ${route.message}`);
  return faultBetween(phase, start, releaseBy, { name, clog }).flatMap((held) => [held, { ...trigger, heal: name }]);
}

/** Half of all messages are late, so that most steps involve a bare quorum and old messages keep arriving. */
function jitter(phase: Phase): Fields[] {
  const lengthMs = Math.min(phase.end - phase.start, MAX_JITTER_HOPS * phase.hop);
  const by = `mix(50% 0s 50% uniform(0s ${time(lengthMs)}))`;
  return faultBetween(phase, phase.start, phase.start + lengthMs, { slow: { nodes: "all", by } });
}

/** A node fails at one step of an exchange, right after it sent or received a type of message. */
function failureAtStep(phase: Phase): Fields[] {
  const { dice, scene } = phase.stage;
  const route = phase.anyRoute();
  if (route === undefined) return [];

  // A client can fail only if the protocol has client programs.
  const canFail = (party: Party | undefined): boolean =>
    party !== undefined && (party !== "client" || (scene.programs ?? []).length > 0);
  const steps = [...(canFail(route.from) ? ["sent"] : []), ...(canFail(route.to) ? ["received"] : [])];
  if (steps.length === 0) return [];

  const isBrief = dice.chance(0.4);
  const length = isBrief ? dice.whole(1, 2 * phase.hop) : Math.floor(phase.timescale * dice.between(1, 2));
  const crash = crashOf("emitter", dice);
  const item = isBrief ? crash : dice.pick([crash, { isolate: "emitter" }, { clog: "emitter" }, { pause: "emitter" }]);
  const trigger = triggerOn(phase, `${dice.pick(steps)}(${route.message})`, phase.start, phase.endAfter(1), length);
  if (trigger === undefined) return [];
  return [{ ...trigger, ...(dice.chance(0.3) && { nth: dice.whole(2, 4) }), for: time(length), ...item }];
}

/**
 * One set of nodes is unreachable in the first phase, and another in the second. With five nodes: n1 and n2, and then
 * n4 and n5. n3 belongs to both quorums, so the protocol is safe only if n3 keeps what it promised to the first. It is
 * therefore often restarted at the boundary.
 */
function handover(first: Phase): Fields[] {
  const { dice, scene, leaders } = first.stage;
  const nodes = dice.shuffle(scene.nodes);
  const size = Math.max(1, Math.floor((nodes.length - 1) / 2));
  const leader = leaders.length > 0 && dice.chance(0.8) ? dice.pick(leaders) : "";
  // A leader's selector may name a part of the protocol. That suffix is carried over to `follower` and `followers`.
  const part = /^leader(.*)$/.exec(leader)?.[1];
  // The nodes that are disconnected first, those that stay connected, and those that are disconnected second.
  const [firstSide, staysConnected, secondSide] =
    part === undefined
      ? [nodes.slice(0, size), nodes.slice(size, -size), nodes.slice(-size)]
      : [`follower${part}`, `followers${part}`, `leader${part}`];

  const disconnect = (side: unknown): Fields =>
    dice.chance(0.7) ? { clog: { link: [side, "rest"] } } : { partition: [side, "rest"] };
  const restarts = staysConnected.length > 0 && dice.chance(0.7);
  return [
    ...faultBetween(first, first.start, first.end, disconnect(firstSide)),
    ...faultBetween(first, first.end - 2, first.endAfter(1), disconnect(secondSide)),
    ...(restarts ? faultBetween(first, first.end - 2, first.end - 1, crashOf(staysConnected, dice)) : []),
  ];
}

/** For each ingredient, the mean number of times that a phase has it. */
const INGREDIENTS: { readonly [Kind in RunKind]?: readonly (readonly [Ingredient, Factor<number>])[] } = {
  phased: [
    [outage, factor("outages", [0, 0.5, 0.9])],
    [restart, factor("restarts", [0, 0, 0.4])],
    [lateMessages, factor("late messages", [0, 1, 2.5])],
    [jitter, factor("jitter", [0, 0, 0.8])],
    [failureAtStep, factor("failures at steps", [0, 0, 1.5])],
  ],
  tiny: [
    [jitter, factor("jitter", [1])],
    [restart, factor("restarts", [0, 0, 0, 0, 0.7])],
    [failureAtStep, factor("failures at steps", [0, 0, 0, 0, 2])],
  ],
};

export const phaseFactors = (kind: RunKind): Factor[] => (INGREDIENTS[kind] ?? []).map(([, share]) => share);

/**
 * The entry point: the faults of all episodes, in groups. A group, such as a fault and its `heal`, is valid only as a
 * whole.
 */
export function episodeFaults(context: RunContext, baseStage: Stage, window: FaultWindow): Fields[][] {
  const { protocol, profile, kind, choose, timescaleMs: timescale } = context;
  const stage = { ...baseStage, from: window.fromMs, until: window.untilMs - 1 };
  const { dice } = stage;
  const { episodes = [] } = window;
  const routes = routesOf(protocol, profile.routes);
  const allBoundariesMs = episodes.flatMap(({ boundariesMs }) => boundariesMs);

  let names = 0;
  const newName = (prefix: string): string => `${prefix} ${(names += 1)}`;
  const common = { stage, hop: hopMs(context), timescale, newName, anyRoute: () => anyRoute(routes, stage) };

  const faultsOf = ({ boundariesMs, isHandover }: Episode): Fields[][] =>
    boundariesMs.slice(0, -1).flatMap((start, index) => {
      const endAfter = (phases: number): number => boundariesMs[index + 1 + phases] ?? (boundariesMs.at(-1) as number);
      const laterBoundary = (count: number): number =>
        allBoundariesMs[allBoundariesMs.indexOf(start) + 1 + count] ?? stage.until;
      const phase = { ...common, start, end: endAfter(0), endAfter, laterBoundary };
      // A handover gets only late messages, in its first phase. Further failures would leave no quorum to hand over to.
      const ingredients = (INGREDIENTS[kind] ?? []).filter(
        ([ingredient]) => !isHandover || (ingredient === lateMessages && index === 0),
      );
      const groups = ingredients.flatMap(([ingredient, mean]) =>
        // Adding a random fraction before rounding down gives the count this mean.
        Array.from({ length: Math.floor(choose(mean) + dice.between(0, 1)) }, () => ingredient(phase)),
      );
      return isHandover && index === 0 ? [...handover(phase).map((item) => [item]), ...groups] : groups;
    });
  return episodes.flatMap(faultsOf);
}
