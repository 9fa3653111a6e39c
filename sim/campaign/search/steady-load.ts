/**
 * A load that never lets a timeout expire, from the start of a run until `progress` is due. A usual recovery has about
 * 20 operations, and the gaps between them end a stall that steady traffic keeps alive: for example, a leader that
 * accepts no writes, while its reads keep the followers from starting an election.
 *
 * In a protocol with commands, some of these runs lose what the node sends right after it receives one.
 *
 * Such a load can overload a design that is only slow. So a missed deadline counts only if the same cluster, without
 * faults, keeps up with several times that load.
 */
import { Stream } from "../../kernel/stream.ts";
import { isProgram } from "../../runtime/program.ts";
import { Dice } from "../../scenario/random/dice.ts";
import { withGaps } from "../checks/account.ts";
import { isLiveness } from "../checks/generated.ts";
import { guaranteesOf } from "../checks/plan.ts";
import { fixedTiming, ifValid } from "../long-faults/scenarios.ts";
import { assumedBounds, excludes } from "../../scenario/contract/assumptions.ts";
import type { RunContext } from "../swarm/context.ts";
import { time, type Fields, type SwarmData } from "../swarm/data.ts";
import { freeCommands, sampleCommands } from "../swarm/faults/actions.ts";
import { isAllowed, stageOf } from "../swarm/faults/stage.ts";
import { lacksClients } from "../swarm/focused.ts";
import { generateBase, type Generation } from "../swarm/generate.ts";
import { generationOf } from "../swarm/plan.ts";
import { rateOf } from "../swarm/workload/pace.ts";
import { attempt } from "./attempt.ts";
import { fold } from "./fold.ts";
import { every, positionOf } from "./schedule.ts";
import type { Search, Searched, SeedRuns } from "./search.ts";

const NAME = "steadyLoad";
const FOLDING = { name: NAME, cause: { isLarge: true } } as const;
/** Operations of each kind in one timescale. A timescale is the longest timeout, and others may be half of it. */
const PER_KIND = 8;
/** Retries multiply the load while a cluster recovers. */
const HEADROOM = 4;
/** The share of its operations that a cluster completes if it keeps up. Some are lost before it has a leader. */
const KEEPS_UP = 0.9;

/** In timescales: when the first command comes, and for how long the node's messages are lost. */
const COMMAND = { at: 4, lossLength: 0.2 };

const RUN = {
  kind: "usual",
  tolerated: false,
  hasRealTiming: true,
  hasAllOperations: true,
  prefers: {
    ending: "recover",
    "fault phase": 3,
    retry: "retry",
    target: "leader",
    keys: 16,
    fifo: false,
    transactions: false,
    clocks: "accurate",
  },
} as const;

export const steadyLoadTurn = every(5, 3);
/** The other turns are for a lost command. */
const usualFaultsTurn = every(20, 8);

export const steadyLoad: Search = {
  applies({ plan, protocols }) {
    if (plan.swarm === undefined || fixedTiming(plan) !== undefined) return false;
    const { protocol, stated } = generationOf(plan, protocols);
    const hasRequests = !lacksClients(protocol) && !isProgram(protocol.client);
    return hasRequests && !setsPace(stated.workload) && !excludes(protocol, NAME);
  },

  run(runs, seedSoFar) {
    const steady = seedSoFar.slowStart ? undefined : ifValid(() => steadyRun(runs));
    if (steady === undefined) return seedSoFar;

    const run = attempt(runs, (isQuick) => ifValid(() => runs.generate({ ...steady(1), isQuick })));
    if (run === undefined) return discarded(seedSoFar, "invalid");
    if (run.kind !== "fail" || !isOnlyLate(runs, run)) return fold(seedSoFar, run, FOLDING);

    const control = attempt(runs, () => ifValid(() => runs.generate({ ...steady(HEADROOM), faults: [] })));
    const { invoked = 0, answered = 0 } = control?.operations ?? {};
    const keepsUp = control?.kind === "pass" && answered >= KEEPS_UP * invoked;
    return keepsUp ? fold(seedSoFar, run, FOLDING) : discarded(seedSoFar, "overload");
  },
};

const discarded = (seedSoFar: Searched, detail: string): Searched =>
  withGaps(seedSoFar, [{ name: NAME, reason: "discarded", detail }]);

const setsPace = (workload: Fields = {}): boolean =>
  ["rate", "think", "bursts", "script", "arrivals"].some((key) => key in workload);

/** Whether a backlog could explain all of the run's failures. */
function isOnlyLate({ plan, protocols }: SeedRuns, { failures }: Searched): boolean {
  const { invariants = [] } = generationOf(plan, protocols).protocol;
  const looksAtEnd = (name: string): boolean =>
    invariants.some((invariant) => invariant.name === name && invariant.onEnd !== undefined);
  return failures.every(({ name }) => isLiveness(name) || looksAtEnd(name));
}

/** Gives the run's settings for a multiple of the steady load. Undefined if this seed has no such run. */
function steadyRun(runs: SeedRuns): ((multiple: number) => Partial<Generation>) | undefined {
  const generation = { ...generationOf(runs.plan, runs.protocols), ...RUN };
  const { context, base } = generateBase(generation, runs.job.seed, 0);
  const { workload } = base;
  const canProgress = workload !== undefined && workload["clients"] !== 0 && workload["retry"] !== false;
  if (!canProgress || setsPace(workload) || !context.allows(NAME)) return undefined;
  if (!("progress" in guaranteesOf(generation.protocol, base))) return undefined;

  const hasUsualFaults = usualFaultsTurn(positionOf(runs.job));
  const faults = hasUsualFaults ? undefined : lostCommand(context, base, runs.job.seed);
  if (faults?.length === 0) return undefined;

  const kinds = Object.keys(workload["operations"] ?? {});
  const operations = Object.fromEntries(kinds.map((kind) => [kind, 1]));
  const perMs = (PER_KIND * kinds.length) / context.timescaleMs;
  return (multiple) => {
    const pace = { rate: rateOf(multiple * perMs), arrivals: "regular" };
    const stated = { ...generation.stated, workload: { operations, ...pace, ...generation.stated.workload } };
    return { ...RUN, stated, faults };
  };
}

/** A command, and if possible a short loss of what its node sends. Empty if the protocol has no command for that. */
function lostCommand(context: RunContext, base: SwarmData, seed: number): Fields[] {
  const { protocol, profile, plan, nodes, timescaleMs, allows } = context;
  const dice = new Dice(new Stream(`${seed}/steady load`));
  const names = freeCommands(protocol).filter(allows);
  const stage = stageOf(context, base, { from: 0, until: 0, dice }, names);
  const [command] = sampleCommands(names, 1, stage);

  const atMs = Math.max(plan.faultsFromMs ?? 0, COMMAND.at * timescaleMs);
  const lengthMs = Math.min(COMMAND.lossLength * timescaleMs, assumedBounds(protocol).outageMs);
  const node = profile.hasLeader ? "leader" : dice.pick(nodes);
  const loss = { at: time(atMs), for: time(lengthMs), block: { from: node, to: "all" } };

  const endsInTime = atMs + timescaleMs <= (plan.faultsEndMs ?? Infinity);
  if (command === undefined || !endsInTime) return [];

  const losses = isAllowed(loss, context, stage) ? [loss] : [];
  return [...losses, { at: time(atMs), for: time(timescaleMs), to: node, ...command }];
}
