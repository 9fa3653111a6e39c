/**
 * A dense load on many keys, for a hunt of the user's own protocol. The usual runs have few keys, so a later write to a
 * key repairs what a race between two writes has left behind.
 *
 * Such a load may overload a correct design, so lateness is no finding. The run fails only if it violates safety, or if
 * the replicas still differ after they have stopped changing.
 */
import { isEventual } from "../../check/eventual.ts";
import { ms } from "../../kernel/time.ts";
import { comparedParts } from "../../protocol/parts.ts";
import { probe } from "../../run/probe.ts";
import { isProgram } from "../../runtime/program.ts";
import { loadFor } from "../../scenario/load.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Failure } from "../jobs/job.ts";
import { ifValid } from "../long-faults/scenarios.ts";
import { pick, readData, sectionOf, timeText, without, type ScenarioData } from "../shrink/data.ts";
import { time, type Fields } from "../swarm/data.ts";
import { lacksClients } from "../swarm/focused.ts";
import { generateBase } from "../swarm/generate.ts";
import { generationOf } from "../swarm/plan.ts";
import { withinMs } from "../swarm/timeline.ts";
import { PRODUCERS } from "../swarm/workload/workload.ts";
import { attempt } from "./attempt.ts";
import { fold } from "./fold.ts";
import type { Search, Searched, SeedRuns } from "./search.ts";
import { OBSERVERS } from "../../observe/index.ts";
import { excludes } from "../../scenario/contract/assumptions.ts";

const LOAD = { rate: "500/s", keys: { count: 1_000 } };
const LOAD_MS = 2_000;
/** Each client has one operation in progress at a time. */
const CLIENTS = 10;
/** Against 1 for each other operation. The races grow with the square of the rate of writes. */
const WRITE_WEIGHT = 19;
/** A protocol with a leader gets so many timescales to elect one. */
const WARM_UP = 3;

/** A workload that sets one of these keys has a stated load. */
const LOAD_KEYS = ["rate", "think", "bursts", "keys", "script", "from", "until"];

/** A fault-free run with the real ratios of the protocol's durations. */
const RUN = { kind: "usual", faults: [], tolerated: false, hasRealTiming: true } as const;

/** The replicas are watched for at most so many deadlines of `converged`, and so many steps. */
const WATCH = { deadlines: 40, steps: 400_000, stepsPerSample: 100 };

const setsLoad = (workload: Fields = {}): boolean => LOAD_KEYS.some((key) => key in workload);

export const denseLoad: Search = {
  applies({ plan, protocols }) {
    if (plan.swarm === undefined || plan.module === undefined) return false;
    const { protocol, stated, faultLengthMs } = generationOf(plan, protocols);
    const workload = protocol.swarm?.workload;

    const hasRequests = !lacksClients(protocol) && !isProgram(protocol.client) && stated.workload?.["clients"] !== 0;
    const isLoadChosen = setsLoad(stated.workload) || setsLoad(workload) || excludes(protocol, "sustainedLoad");
    const isTimed = "duration" in stated || (stated.faults?.length ?? 0) > 0 || faultLengthMs !== undefined;
    return hasRequests && !isLoadChosen && !isTimed;
  },

  run(runs, seedSoFar) {
    const data = ifValid(() => denseScenario(runs));
    const run = data && judged(runs, data);
    // This search leaves out the timed checks itself. What the user's `expect` leaves out, the seed's own run reports.
    const checkGaps = run?.checkGaps?.filter(({ reason }) => reason !== "expect");
    return fold(seedSoFar, run && checkGaps ? { ...run, checkGaps } : run, { name: "denseLoad" });
  },
};

/** Undefined if the protocol's `plan` chooses the load of this seed. */
function denseScenario(runs: SeedRuns): ScenarioData | undefined {
  const generation = { ...generationOf(runs.plan, runs.protocols), ...RUN };
  const { context, base } = generateBase(generation, runs.job.seed, 0);
  if (setsLoad(context.plan.workload) || !context.allows("sustainedLoad")) return undefined;

  const { protocol, profile, stated } = generation;
  const fromMs = profile.hasLeader ? WARM_UP * context.timescaleMs : 0;
  const declared = Object.keys({ ...protocol.swarm?.workload, ...context.plan.workload });
  const preferred = { clients: CLIENTS, ...mostlyWrites(base.workload) };
  const workload = {
    ...LOAD,
    ...without(preferred, ...declared),
    ...(fromMs > 0 && { from: time(fromMs) }),
    until: time(fromMs + LOAD_MS),
    ...stated.workload,
  };
  const scenario = runs.generate({ ...RUN, stated: { ...stated, workload } });

  const untimed = scenario.expect.flatMap((expected) =>
    expected.type === "consistency" && !isEventual(expected.level) ? expected.level : [],
  );
  const data = readData(scenario.source);
  return {
    ...data,
    workload: without(sectionOf(data, "workload"), "final"),
    expect: pick(sectionOf(data, "expect"), "invariants", "converged", ...untimed),
  };
}

/** The generated mix of operations with other weights, if it has writes. */
function mostlyWrites({ operations }: Fields = {}): Fields {
  const names = Object.keys(operations ?? {});
  const write = PRODUCERS.find((name) => names.includes(name));
  if (write === undefined) return {};
  return { operations: Object.fromEntries(names.map((name) => [name, name === write ? WRITE_WEIGHT : 1])) };
}

/** Undefined if the run shows nothing but an overload. */
function judged(runs: SeedRuns, data: ScenarioData): Searched | undefined {
  const { protocol } = generationOf(runs.plan, runs.protocols);
  const load = (form: ScenarioData): Scenario => loadFor(protocol, JSON.stringify(form), runs.plan.file);
  const run = (form: ScenarioData) => attempt(runs, (isQuick) => (isQuick ? undefined : load(form)));

  const first = run(data);
  if (first?.kind !== "fail") return first;

  // An invariant that looks at the end assumes that the backlog is gone by then.
  const atEnd = (protocol.invariants ?? []).flatMap(({ name, onEnd }) => (onEnd === undefined ? [] : name));
  const unsafe = first.failures.filter(({ name }) => name !== "converged" && !atEnd.includes(name));
  if (unsafe.length > 0) return { ...first, failures: unsafe };

  const settled = first.failures.some(isDivergence) ? untilReplicasSettle(data, load) : undefined;
  const second = settled && run(settled);
  if (second?.kind !== "fail") return second;

  const divergences = second.failures.filter(isDivergence);
  return divergences.length > 0 ? { ...second, failures: divergences } : undefined;
}

const isDivergence = ({ name, symptom }: Failure): boolean => name === "converged" && symptom === "diverged";

/** Extends `converged` until no replica has changed for a whole deadline. Undefined if they go on changing. */
function untilReplicasSettle(data: ScenarioData, load: (form: ScenarioData) => Scenario): ScenarioData | undefined {
  const expect = sectionOf(data, "expect");
  const deadlineNs = ms(withinMs(expect, "converged"));
  const { duration, workload } = load(data).world;

  const longer = load({ ...data, duration: timeText(duration + WATCH.deadlines * deadlineNs) });
  const changedNs = lastChangeNs(longer, deadlineNs);
  if (changedNs === undefined) return undefined;

  const extensionNs = ms(Math.ceil((changedNs - workload.until) / ms(1)));
  const converged = { ...Object(expect["converged"]), within: timeText(deadlineNs + extensionNs) };
  return { ...data, duration: timeText(duration + extensionNs), expect: { ...expect, converged } };
}

/** The start of the first period of `stillNs`, after the workload, in which no replica changes. */
function lastChangeNs(scenario: Scenario, stillNs: number): number | undefined {
  const parts = comparedParts(scenario.protocol).map(([part]) => part);
  const unchecked = { ...scenario, expect: [], promised: undefined, invariants: "off" } as const;

  return probe(unchecked, OBSERVERS, { purpose: "search" }, (run) => {
    const { world } = run;
    const replicas = (): string =>
      (parts.length > 0 ? parts : [undefined])
        .flatMap((part) => world.nodes.map((node) => world.watch.replicated(node, -1, world.now, part)))
        .join("\n");

    let changedNs = scenario.world.workload.until;
    let shown = "";
    for (let steps = 0; steps < WATCH.steps; steps += WATCH.stepsPerSample) {
      const hasMore = run.advance(WATCH.stepsPerSample);
      if (hasMore && world.now < changedNs) continue;

      const current = replicas();
      if (current !== shown) changedNs = Math.min(world.now, scenario.world.duration);
      shown = current;

      // A run without further events changes nothing either.
      const hasRunDry = !hasMore && world.nextEventAt === Infinity;
      if (hasRunDry || world.now - changedNs >= stillNs) return changedNs;
      if (!hasMore) break;
    }
    return undefined;
  });
}
