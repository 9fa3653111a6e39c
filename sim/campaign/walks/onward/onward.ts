/**
 * Takes one slice of walks that go on from a scenario's explicit `schedule`, or from one of its last few steps:
 *
 *     written steps ──▶ random moves ──▶ violation ──▶ fewer moves ──▶ one schedule, which runs from the start
 *                       policy.ts        onward-walk.ts
 *
 * A world that follows a schedule cannot be copied, so each walk repeats the written steps.
 */
import { Stream } from "../../../kernel/stream.ts";
import { ms } from "../../../kernel/time.ts";
import { hasHandler } from "../../../protocol/parts.ts";
import { assumedLimitNs, excludes } from "../../../scenario/contract/assumptions.ts";
import { NO_GUARANTEES } from "../../../scenario/protocol/added-guarantees.ts";
import { Dice } from "../../../scenario/random/dice.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { needsTime } from "../../../walk/setup.ts";
import { STEP_NS, type ScheduleStep } from "../../../world/schedule/step.ts";
import { readData, timeText, type Fields, type ScenarioData } from "../../shrink/data.ts";
import { SHORT_OUTAGE } from "../../swarm/allowance.ts";
import { compact } from "../../swarm/data.ts";
import { DEFAULT_TIMESCALE_MS } from "../../swarm/timescale.ts";
import { OnwardWalk, type OnwardSetup } from "./onward-walk.ts";
import { OnwardPolicy } from "./policy.ts";

export interface OnwardSlice {
  readonly walks: number;
  /** The events of all its walks. */
  readonly steps: number;
  /** The kinds of fault that their moves amount to. */
  readonly faults: ReadonlySet<string>;
  /** The walk that violated a check, shrunk. Without one, the walk in which the most operations succeeded. */
  readonly data: ScenarioData;
}

/** How many of the schedule's last steps a walk leaves out. */
const STEPS_BACK = [0, 0, 0, 0, 1, 2, 3, 5];

function setupOf(scenario: Scenario): OnwardSetup {
  const { protocol, world, expect } = scenario;
  const allows = (feature: string): boolean => !excludes(protocol, feature);
  const isOrdered = !allows("datagrams");
  const longestNs = allows("longFaults") ? Infinity : ms(SHORT_OUTAGE * DEFAULT_TIMESCALE_MS);
  return {
    scenario,
    levels: expect.flatMap((check) =>
      check.type === "consistency" && check.holds && !needsTime(check.level) ? check.level : [],
    ),
    horizonNs: Math.min(longestNs, assumedLimitNs(protocol, world.options, DEFAULT_TIMESCALE_MS)),
    isOrdered,
    // A schedule has no step that reports a broken connection.
    mayCrash: allows("crash") && allows("restart") && !(isOrdered && hasHandler(protocol, "onDisconnect")),
    allows,
  };
}

/** Yields after each walk. `budget` is in events. */
export function* walkOnward(scenario: Scenario, seed: number, budget: number): Generator<undefined, OnwardSlice> {
  const setup = setupOf(scenario);
  const dice = new Dice(new Stream(`${seed}/onward walks`));
  const writtenLength = scenario.world.schedule!.filter(({ type }) => type !== "finish").length;

  const faults = new Set(["clog"]);
  let steps = 0;
  let busiest: OnwardWalk | undefined;
  for (let walks = 1; ; walks += 1) {
    const walk = new OnwardWalk(setup, Math.max(0, writtenLength - dice.pick(STEPS_BACK)));
    new OnwardPolicy(walk, dice).play();
    steps += walk.world.events;
    for (const { type } of walk.moves) if (type === "crash" || type === "duplicate") faults.add(type);

    const check = walk.violatedCheck;
    if (check !== undefined) return { walks, steps, faults, data: scenarioOf(yield* shrink(walk, check)) };

    if (busiest === undefined || successesIn(walk) > successesIn(busiest)) busiest = walk;
    if (steps >= budget) return { walks, steps, faults, data: scenarioOf(busiest) };
    yield;
  }
}

const successesIn = ({ history }: OnwardWalk): number => history.events.filter(({ type }) => type === "ok").length;

/** Removes ever shorter stretches of moves, for as long as the same check fails. The written steps stay. */
function* shrink(found: OnwardWalk, check: string): Generator<undefined, OnwardWalk> {
  let best = found;
  for (let size = found.moves.length >> 1 || 1; ; size = size >> 1 || 1) {
    const before = best;
    for (let end = best.moves.length; end >= size; end = Math.min(end - size, best.moves.length)) {
      const shorter = new OnwardWalk(best.setup, best.prefixLength);
      for (const move of best.moves.toSpliced(end - size, size)) shorter.play(move);
      if (shorter.violatedCheck === check) best = shorter;
      yield;
    }
    if (size === 1 && best === before) return best;
  }
}

/** The walk may end at any moment, so its scenario checks only safety. */
function scenarioOf({ setup: { scenario, levels }, steps, prefixLength }: OnwardWalk): ScenarioData {
  const written = readData(scenario.source);
  const prefix = (written["schedule"] as Fields[]).slice(0, prefixLength);
  const invariants = scenario.invariants === "on" || "off";
  return {
    ...written,
    duration: timeText((steps.length + 1) * STEP_NS),
    workload: {
      ...written.workload,
      ...(scenario.world.workload.members ? {} : { clients: scenario.world.workload.clients }),
    },
    schedule: [...prefix, ...steps.slice(prefixLength).map(itemOf)],
    expect: { invariants, ...Object.fromEntries(levels.map((level) => [level, true])) },
    ...NO_GUARANTEES,
  };
}

/** A step of a walk, as a scenario writes it. */
function itemOf(step: ScheduleStep): Fields {
  const picks = step.picks.length > 0 ? step.picks : undefined;
  switch (step.type) {
    case "advance":
      return { advance: timeText(step.byNs) };
    case "stabilize":
      return { stabilize: step.among ?? "all" };
    case "crash":
      return { crash: step.node };
    case "dropAll":
      return compact({ drop: "all", from: step.from || undefined, to: step.to || undefined });
    case "timer":
      return compact({ timer: step.name, node: step.node, key: step.key || undefined, picks });
    case "invoke": {
      const { f, client, key, value, to } = step;
      return compact({ invoke: f, client, key: key || undefined, value: value ?? undefined, to });
    }
    default: {
      const { type, name, from, to, nth } = step as ScheduleStep & { readonly type: "deliver" };
      return compact({ [type]: name, from, to, nth: nth > 1 ? nth : undefined, picks });
    }
  }
}
