/**
 * A load that never lets a timeout expire, from the start of a run until `progress` is due. A usual recovery has about
 * 20 operations, and the gaps between them end a stall that steady traffic keeps alive: for example, a leader that
 * accepts no writes, while its reads keep the followers from starting an election.
 *
 * In a protocol with commands, some of these runs lose what the node sends right after it receives one.
 *
 * Such a load can overload a design that is only slow, so a missed deadline needs a control run
 * (`../confirm/overload.ts`).
 */
import { Stream } from "../../../kernel/stream.ts";
import { isProgram } from "../../../runtime/program.ts";
import { Dice } from "../../../scenario/random/dice.ts";
import { guaranteesOf } from "../../checks/plan.ts";
import { fixedTiming, ifValid } from "../../long-faults/scenarios.ts";
import { assumedBounds, excludes } from "../../../scenario/contract/assumptions.ts";
import type { RunContext } from "../../swarm/context.ts";
import { time, type Fields, type SwarmData } from "../../swarm/data.ts";
import { freeCommands, sampleCommands } from "../../swarm/faults/actions.ts";
import { isAllowed, stageOf } from "../../swarm/faults/stage.ts";
import { lacksClients } from "../../swarm/focused.ts";
import { generateBase, type Generation } from "../../swarm/generate.ts";
import { generationOf, swarmScenario } from "../../swarm/plan.ts";
import { rateOf } from "../../swarm/workload/pace.ts";
import type { Effort } from "../proposer.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import { generatedWith, type Range } from "./range.ts";

const NAME = "steadyLoad";
/** Operations of each kind in one timescale. A timescale is the longest timeout, and others may be half of it. */
const PER_KIND = 8;
/** Retries multiply the load while a cluster recovers. */
const HEADROOM = 4;

/** In timescales: when the first command comes, and for how long the node's messages are lost. */
const COMMAND = { at: 4, lossLength: 0.2 };

/** `prefers` picks values of the generator's settings: a short run, whose clients retry at the leader until it recovers. */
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

/** One of so many turns has the usual faults. The others are for a lost command. */
const USUAL_FAULTS = { every: 4, first: 2 };

const INVALID: Effort = { checkGaps: [{ name: NAME, reason: "discarded", detail: "invalid" }] };

export const steadyLoad: Range = {
  name: NAME,
  steps: 5_000,

  applies({ plan, protocols }) {
    if (plan.swarm === undefined || fixedTiming(plan) !== undefined) return false;
    const { protocol, stated } = generationOf(plan, protocols);
    const hasRequests = !lacksClients(protocol) && !isProgram(protocol.client);
    return hasRequests && !setsPace(stated.workload) && !excludes(protocol, NAME);
  },

  *propose({ seed, ownRun, number }) {
    const hasUsualFaults = number % USUAL_FAULTS.every === USUAL_FAULTS.first;
    const steady = ownRun.slowStart ? undefined : ifValid(() => steadyRun(seed, hasUsualFaults));
    if (steady === undefined) return [];

    const { plan, job, protocols } = seed;
    const withoutFaults = () => swarmScenario(plan, job, protocols, { ...steady(HEADROOM), faults: [] });
    const load = { kind: "steady", control: { scenario: () => ifValid(withoutFaults) } } as const;
    const run = yield { ...generatedWith(seed, steady(1)), countsAs: { name: NAME, cause: { isLarge: true }, load } };
    return run === undefined ? [INVALID] : [];
  },
};

const setsPace = (workload: Fields = {}): boolean =>
  ["rate", "think", "bursts", "script", "arrivals"].some((key) => key in workload);

/** Gives the run's settings for a multiple of the steady load. Undefined if this seed has no such run. */
function steadyRun(
  { plan, job, protocols }: SeedContext,
  hasUsualFaults: boolean,
): ((multiple: number) => Partial<Generation>) | undefined {
  const generation = { ...generationOf(plan, protocols), ...RUN };
  const { context, base } = generateBase(generation, job.seed, 0);
  const { workload } = base;
  const canProgress = workload !== undefined && workload["clients"] !== 0 && workload["retry"] !== false;
  if (!canProgress || setsPace(workload) || !context.allows(NAME)) return undefined;
  if (!("progress" in guaranteesOf(generation.protocol, base))) return undefined;

  const faults = hasUsualFaults ? undefined : lostCommand(context, base, job.seed);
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
