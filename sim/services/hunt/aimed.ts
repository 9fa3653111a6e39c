/** Aims a test's `actions`, and bursts of operations, at an instance under a fault and at changes of state. */
import { time, type Fields } from "../../campaign/swarm/data.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ELECTED, reportsState } from "../../scenario/services/config.ts";
import { stateEvents } from "../../scenario/services/state.ts";
import { starts, timed, triggered, type Stage } from "./stage.ts";

export interface Aims {
  readonly actions: readonly string[];
  /** Those that the cluster emits when its state changes. */
  readonly events: readonly string[];
  /** Operations per second. Set if the rate is constant, so that a burst can interrupt it. */
  readonly rate?: number;
}

const probabilities = { action: 0.5, atVictim: 0.7, leaderIsVictim: 0.7, burst: 0.5, secondFault: 0.5, atEvent: 0.5 };
const BURST = { lengthMs: 100, operations: [15, 30, 60] };
const MAX_ACTIONS = 12;

/** Undefined unless a cluster has actions or reports its state. `rate` is the scenario's text. */
export function aimsOf({ deployment }: Scenario, rate: unknown): Aims | undefined {
  const { cluster, actions = [] } = deployment ?? {};
  const hasState = reportsState(deployment);
  if (cluster === undefined || (actions.length === 0 && !hasState)) return undefined;
  const events = hasState ? Object.values(stateEvents) : cluster.hasLeader || cluster.hasPrimary ? [ELECTED] : [];
  const perSecond = cluster.hasOperations ? /^([\d.]+)\/s$/.exec(String(rate))?.[1] : undefined;
  return { actions, events, ...(perSecond !== undefined && { rate: Number(perSecond) }) };
}

/** A random subset of the actions: during the outage, mostly for its victim; after it; and at changes of state. */
function actionsAround(stage: Stage, aims: Aims, victim: string, start: number, end: number): Fields[] {
  const { dice, members } = stage;
  if (aims.actions.length === 0) return [];
  const names = [dice.pick(aims.actions), ...aims.actions.filter(() => dice.chance(probabilities.action))];
  const series = (from: number, until: number, most: number, target: () => string): Fields[] =>
    starts({ ...stage, from, until }, 200, most).map((at) => ({
      at: time(at),
      action: target(),
      run: dice.pick(names),
    }));
  const mostlyVictim = (): string => (dice.chance(probabilities.atVictim) ? victim : dice.pick(members));
  const events = aims.events.filter(() => dice.chance(probabilities.atEvent));
  return [
    ...series(start, end, dice.pick([1, 3, MAX_ACTIONS]), mostlyVictim),
    ...(dice.chance(probabilities.action) ? series(end, stage.until, dice.pick([1, 6]), () => dice.pick(members)) : []),
    ...events.flatMap((when) =>
      triggered(stage, { when, from: start }, 0, { action: dice.pick(["emitter", victim]), run: dice.pick(names) }),
    ),
  ];
}

/** What a leader accepts just after it is isolated stays in its log, uncommitted. */
function burstAt({ dice, from, until }: Stage, start: number, rate: number): Override {
  const peak = rate + (dice.pick(BURST.operations) * 1_000) / BURST.lengthMs;
  const phase = (lengthMs: number, perSecond: number) => ({ for: time(lengthMs), rate: `${perSecond}/s` });
  const phases = [phase(start - from, rate), phase(BURST.lengthMs, peak), phase(10 * until, rate)];
  return { path: "workload.rate", value: JSON.stringify(phases) };
}

export function aimedRun(stage: Stage, aims: Aims): { readonly faults: Fields[]; readonly workload: Override[] } {
  const { dice, from, until, members, hasLeader } = stage;
  const start = from + Math.ceil((until - from) * dice.between(0.05, 0.3));
  const end = start + Math.floor((until - start) * dice.between(0.3, 0.85));
  // An action needs the victim's name, because `leader` means another instance after an election.
  const isByRole = hasLeader && aims.actions.length === 0 && dice.chance(probabilities.leaderIsVictim);
  const victim = isByRole ? "leader" : dice.pick(members);
  const outage = (target: string): Fields => ({
    [dice.pick(["isolate", "isolate", "isolate", "pause", "kill"])]: target,
  });
  const faults = [
    ...timed(stage, start, end - start, outage(victim)),
    ...actionsAround(stage, aims, victim, start, end),
  ];
  if (aims.events.length > 0 && dice.chance(probabilities.secondFault)) {
    const trigger = { when: dice.pick(aims.events), from: dice.pick([start, end]) };
    faults.push(...triggered(stage, trigger, dice.pick([100, 400, 1_500]), outage("emitter")));
  }
  const hasBurst = aims.rate !== undefined && dice.chance(probabilities.burst);
  return { faults, workload: hasBurst ? [burstAt(stage, start, aims.rate)] : [] };
}
