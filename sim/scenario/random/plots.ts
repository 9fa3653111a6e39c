/** What strikes in a gambit: the same in the same way, again and again. */
import { hasEffect, kindsRankedBy } from "../../faults/kinds.ts";
import type { Dice } from "./dice.ts";
import type { Plot, Stage } from "./gambit.ts";
import { drawableIn, type DrawnParams } from "./kinds.ts";
import { between, glimpse, halves } from "./forgetting.ts";
import type { Item, Span } from "./schedule.ts";
import { drawEvent, SHORTEST, turnsOf } from "./turns.ts";
import { victim, type Scene, type SelectorText } from "./victims.ts";

/** How long a strike lasts, in milliseconds: shorter than an election, about as long, longer. */
const STRIKES: readonly Span[] = [[20, 60], [60, 250], [250, 800]];
/** How long a side has its turn. */
const TURNS: readonly Span[] = [[120, 300], [250, 600], [500, 1_000]];

/** How long one of two rivals has its turn: time enough to be elected, however the others stand in its way. */
const REIGN: Span = [400, 900];
/** So much later each time, in milliseconds, is cut off who has won. */
const LATER: Span = [6, 24];

/** How slow a disk is and how long a turn: in a long one somebody leads and forgets what it was asked, in a short one it forgets that it stood. */
const FORGOTTEN: readonly (readonly [by: string, turn: Span])[] = [["10ms..30ms", REIGN], ["20ms..60ms", [120, 300]]];

/** Kinds that make sense again and again, each time for a while. */
const sudden = kindsRankedBy("burstRank");

/** Whom all of a gambit's strikes meet: mostly whoever leads then, or one node. Many at once of what nodes come back from by themselves. */
function drawTarget(kind: string, scene: Scene, dice: Dice): SelectorText {
  const { nodes, hasLeader } = scene;
  if (scene.reach !== undefined) return victim(dice, scene);
  const isOfMany = hasEffect(kind, "shutdown") && nodes.length > 1 && dice.chance(0.3);
  if (isOfMany) return dice.pick(["minority", "majority", "all", "random(2)"]);
  if (!hasLeader) return dice.chance(0.3) ? "random" : dice.pick(nodes);
  return dice.pick(["leader", "leader", "leader", "follower", "random", dice.pick(nodes)]);
}

/** Each time that something comes about in the protocol's words, the same happens so much later: each new leader is cut off, each candidate restarts. */
function volley(stage: Stage, dice: Dice): Plot {
  const { phase: [from, until], events } = stage;
  const kinds = sudden.filter((kind) => stage.kinds.includes(kind));
  if (events.length === 0 || kinds.length === 0) return train(stage, dice);
  const [event, kind] = [dice.pick(events), dice.pick(kinds)];
  const params = drawStrike(kind, stage.scene, dice);
  // Some events come once in a second, and some a hundred times.
  const [stride, latest, scale] = [dice.pick([1, 1, 1, 3, 10]), dice.pick([0, 10, 60, 60]), dice.pick(STRIKES)];
  const most = Math.floor((until - from) / 2);
  const items = Array.from({ length: dice.whole(3, 8) }, (_, count): Item => {
    const lasts = Math.min(most, dice.whole(...scale));
    return { at: from, lasts, kind, params, wait: { event, nth: 1 + count * stride, after: dice.whole(0, latest), between: [from, until], lasts } };
  });
  return { items };
}

/** One or two kinds strike the same again and again, with as long between the strikes as they last, or longer. */
function train(stage: Stage, dice: Dice): Plot {
  const { phase: [from, until] } = stage;
  const kinds = dice.some(sudden.filter((kind) => stage.kinds.includes(kind)), dice.pick([1, 1, 2]));
  const items = kinds.map((kind): Item => {
    const params = drawStrike(kind, stage.scene, dice);
    const lasts = Math.min(dice.whole(...dice.pick(STRIKES)), Math.floor((until - from) / 6));
    const every = Math.max(2 * lasts, 2 * SHORTEST);
    return { at: from, lasts: until - from, kind, params, series: { every: [every, 2 * every], for: [Math.max(SHORTEST, Math.floor(lasts / 2)), Math.max(SHORTEST, lasts)] } };
  });
  return { items };
}

/** What lies in wait does not strike when it is to: no ambush. */
function drawStrike(kind: string, scene: Scene, dice: Dice): DrawnParams {
  const { value, beside = {} } = drawableIn(scene, kind).draw(dice, { ...scene, target: drawTarget(kind, scene, dice) });
  const { amid: _, ...rest } = beside;
  return { value, beside: rest };
}

/**
 * Two majorities that share one node take turns, and that node stops and starts in between: all that the one knows of the
 * other it knows by what that node has not forgotten. In some, the others of a side reach each other only through one of
 * them: nobody else can win them, and it is the same each time.
 */
function swing({ phase, kinds, scene }: Stage, dice: Dice): Plot {
  if (!kinds.includes("partition") || scene.nodes.length < 3) return { items: [] };
  const sides = sharingOne(scene.nodes, dice);
  const [hinge] = sides[0] as [string];
  const hubs = kinds.includes("block") && dice.chance(0.6) ? sides.map((side) => dice.pick(side)) : undefined;
  const stops = ["crash", "restart"].filter((kind) => kinds.includes(kind));
  const stop = stops.length > 0 && dice.chance(0.75) ? dice.pick(stops) : undefined;
  const beside = stop === "crash" ? { lose: dice.pick(["unsynced", "unsynced", "torn"]) } : {};
  const items = turnsOf(phase, dice.pick(TURNS), dice).flatMap(({ at, lasts }, count) => {
    const among = alone(at, lasts, sides[count % 2] as string[], hubs?.[count % 2]);
    if (stop === undefined || count === 0) return among;
    return [...among, { at, lasts: Math.min(lasts, dice.whole(SHORTEST, 80)), kind: stop, params: { value: hinge, beside } }];
  });
  return { items, about: hinge };
}

/**
 * Two rivals take turns to be the only one who can win, each with its own half of the others and one node that both need. Who
 * has won is cut off, each time a little later: first nobody has heard what it does then, next time some have, then all. What
 * one of them has left half done is so found by the other, or is not (Ongaro and Ousterhout 2014, Figure 8).
 */
function rivals(stage: Stage, dice: Dice): Plot {
  const { phase: [from, until], kinds, scene } = stage;
  if (stage.events.length === 0 || scene.nodes.length < 3 || !["partition", "block", "isolate"].every((kind) => kinds.includes(kind))) return { items: [] };
  const sides = sharingOne(scene.nodes, dice);
  const [event, later] = [drawEvent(stage, dice), dice.whole(...LATER)];
  const items = turnsOf([from, until], REIGN, dice).flatMap(({ at, lasts }, count) => {
    const side = sides[count % 2] as string[];
    const rival = side[1] as string;
    const end = Math.min(until, at + 2 * lasts);
    const wait = { event, nth: 1, after: Math.floor(count / 2) * later, between: [at, end], lasts: Math.floor((end - at) / 2) } as const;
    return [...alone(at, lasts, side, rival), { at, lasts: wait.lasts, kind: "isolate", params: { value: rival }, wait }];
  });
  return { items: [...makeWay(stage), ...items], isWhole: true };
}

/**
 * The one node that two majorities share decides in the first, with a slow disk, and stops: what it has said there and not saved
 * it has forgotten when it helps the other.
 */
function forgetful(stage: Stage, dice: Dice): Plot {
  const { phase: [from, until], kinds, scene } = stage;
  if (scene.nodes.length < 3 || !["partition", "block", "diskSlow", "crash"].every((kind) => kinds.includes(kind))) return { items: [] };
  const sides = sharingOne(scene.nodes, dice);
  const [hinge] = sides[0] as [string];
  const [by, turn] = dice.pick(FORGOTTEN);
  const slow: Item = { at: from, lasts: until - from, kind: "diskSlow", params: { value: { nodes: hinge, by } } };
  const items = turnsOf([from, until], turn, dice).flatMap(({ at, lasts }, count) => {
    if (count % 2 === 0) return alone(at, lasts, sides[0] as string[], hinge);
    const crash: Item = { at, lasts: Math.min(lasts, dice.whole(SHORTEST, 60)), kind: "crash", params: { value: hinge, beside: { lose: "unsynced" } } };
    return [...alone(at, lasts, sides[1] as string[], undefined), crash];
  });
  return { items: [...makeWay(stage), slow, ...items], about: hinge, isWhole: true };
}

/**
 * Who leads when it begins is gone for longer than others wait: nobody would stand for election as long as they hear it. It is best
 * stopped, because one that is cut off goes on taking what clients ask, and has more than those who are to win its vote.
 */
function makeWay({ phase: [from, until], kinds, scene }: Stage): Item[] {
  const kind = ["crash", "pause", "isolate"].find((one) => kinds.includes(one));
  if (!scene.hasLeader || kind === undefined) return [];
  return [{ at: from, lasts: Math.min(until - from, 400), kind, params: { value: "leader" } }];
}

/** Two majorities, or nearly so, that share the first node of each. */
function sharingOne(nodes: readonly string[], dice: Dice): readonly (readonly string[])[] {
  const [hinge, ...others] = dice.shuffle(nodes) as [string, ...string[]];
  const half = Math.ceil(others.length / 2);
  return [[hinge, ...others.slice(0, half)], [hinge, ...others.slice(half)]];
}

/** These nodes are among themselves; with a hub, they reach each other through that one alone. */
function alone(at: number, lasts: number, side: readonly string[], hub: string | undefined): Item[] {
  const apart = hub === undefined ? [] : side.filter((node) => node !== hub);
  const cut: Item = { at, lasts, kind: "partition", params: { value: [side, "rest"] } };
  return apart.length > 1 ? [cut, { at, lasts, kind: "block", params: { value: { from: apart, to: apart } } }] : [cut];
}

/**
 * Somebody lives in the past: what others say to it is held for a while, and soon nobody hears it any more. They go on without
 * it; then the old answers come all at once, and it must not take them for new ones.
 */
function late({ phase: [from, until], kinds, scene }: Stage, dice: Dice): Plot {
  if (scene.nodes.length < 2 || !["clog", "block"].every((kind) => kinds.includes(kind))) return { items: [] };
  const target = scene.hasLeader && dice.chance(0.8) ? "leader" : dice.pick(scene.nodes);
  const items: Item[] = [];
  for (let at = from; until - at >= 10 * SHORTEST; ) {
    const lasts = Math.min(until - at, dice.whole(500, 1_200));
    const soon = dice.whole(0, dice.pick([5, 50]));
    items.push({ at, lasts, kind: "clog", params: { value: { link: ["rest", target] } } });
    items.push({ at: at + soon, lasts: lasts - soon, kind: "block", params: { value: { from: target, to: "rest" } } });
    at += lasts + dice.whole(50, 500);
  }
  return { items };
}

/** By how often they are to be drawn. */
export const plots: readonly ((stage: Stage, dice: Dice) => Plot)[] = [volley, volley, train, swing, swing, rivals, rivals, forgetful, late, late, glimpse, glimpse, between, between, halves];

/** Those that are about one node at a time, for a schedule that may not strike everybody. */
export const narrow: typeof plots = [volley, train];
