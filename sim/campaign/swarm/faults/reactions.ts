/** Fault patterns in which faults depend on the protocol's events or on each other. Times are as in `patterns.ts`. */
import { UNPERSISTED } from "../../../world/faults/unpersisted.ts";
import { time, type Fields } from "../data.ts";
import { anyTarget, crashOf, fault, SHORTEST, starts, type Stage } from "./patterns.ts";

const MAX_TURNS = 10;

const isElection = (event: string): boolean => /(^|\/)election\.won$/.test(event);

/**
 * Nodes take turns to fail, each right after it emitted an event, such as winning an election. The previous one returns
 * halfway through, and finds what the other has left half done.
 */
export function interruptions(stage: Stage): Fields[] {
  const { events, dice, from, until } = stage;
  if (events.length === 0) return [];
  const elections = events.filter(isElection);
  const failure = (target: string): Fields => (dice.chance(0.8) ? { isolate: target } : crashOf(target, dice));
  const turn = Math.min(dice.whole(400, 500), Math.floor((until - from) / 4));
  // With a known latency, a delay can select a step of the exchange that follows the event.
  const hop = dice.pick([5, 10]);
  const slow = { slow: { nodes: "all", by: time(hop) } };
  const turns = Array.from({ length: Math.min(MAX_TURNS, Math.floor((until - from) / turn) - 2) }, (_, index) => ({
    when: dice.pick(elections.length > 0 && dice.chance(0.5) ? elections : events),
    ...(dice.chance(0.3) && { after: time(Math.round(hop * dice.between(1, 10))) }),
    between: [time(from + index * turn), time(until)],
    for: time(2 * turn),
    ...failure("emitter"),
  }));
  return [...fault(stage, from, until, slow), ...fault(stage, from, turn, failure(anyTarget(stage))), ...turns];
}

/** A link fails, and before anything has recovered from that, two nodes fail at the same instant in different ways. */
export function cascades(stage: Stage): Fields[] {
  const { dice } = stage;
  return starts(stage, 500, 1_000).flatMap((at) => {
    const [target, gap, length] = [anyTarget(stage), dice.whole(20, 250), dice.whole(200, 600)];
    const link = { block: { from: target, to: dice.pick(["random", "minority"]) } };
    const lasting = dice.pick([{ isolate: target }, { isolate: target }, { clog: target }, { pause: target }]);
    return [
      ...fault(stage, at, gap, link),
      ...fault(stage, at + gap, length, lasting),
      ...fault(stage, at + gap, dice.whole(10, 30), crashOf(dice.pick(["random", "random", "minority"]), dice)),
    ];
  });
}

/** Every link is bad throughout, so that most updates reach only as many nodes as they must. */
export function badNetwork(stage: Stage): Fields[] {
  const { dice, from, until } = stage;
  const lossy = { flaky: { nodes: "all", loss: dice.pick(["15%", "30%"]) } };
  const uneven = { slow: { nodes: "all", by: "mix(70% constant(1ms) 30% uniform(50ms 400ms))" } };
  return fault(stage, from, until, dice.pick([lossy, uneven]));
}

/**
 * A paused node resumes on a full disk, so its backlog causes several failed writes before it learns of the first. At
 * the usual rates, two writes hardly ever fall into that millisecond.
 */
export function backlogOnFullDisk(stage: Stage): Fields[] {
  const { scene, dice } = stage;
  return starts(stage, 600, 1_000).flatMap((at) => {
    const [target, length] = [anyTarget(stage), dice.whole(100, scene.nodes.length > 1 ? 250 : 500)];
    return [...fault(stage, at, length, { pause: target }), ...fault(stage, at + length - 5, 30, { diskFull: target })];
  });
}

const MISSED_PERSISTS = 4;

/**
 * A node crashes when one of its handlers has left a durable field unpersisted, before a later `persist()` hides that.
 * Where no handler does, the run is unchanged. Others may follow it once its messages have arrived.
 */
export function crashesAfterMissedPersist(stage: Stage): Fields[] {
  const { dice, from, until } = stage;
  return Array.from({ length: MISSED_PERSISTS }, (_, index) => {
    const trigger = { when: UNPERSISTED, ...(index > 0 && { nth: index + 1 }), between: [time(from), time(until)] };
    const others = { ...trigger, after: time(dice.whole(5, 40)), for: time(dice.whole(SHORTEST, 40)), crash: "all" };
    return [
      { ...trigger, for: time(dice.pick([0.1, 0.1, 30])), crash: "emitter" },
      ...(dice.chance(0.3) ? [others] : []),
    ];
  }).flat();
}
