/**
 * A dense load on many keys, for a hunt of the user's own protocol. The usual runs have few keys, so a later write to a
 * key repairs what a race between two writes has left behind.
 *
 * Such a load may overload a correct design, so lateness is no finding (`../confirm/overload.ts`).
 */
import { isEventual } from "../../../check/eventual.ts";
import { isProgram } from "../../../runtime/program.ts";
import { excludes } from "../../../scenario/contract/assumptions.ts";
import { ifValid } from "../../long-faults/scenarios.ts";
import { pick, sectionOf, without, type ScenarioData } from "../../shrink/data.ts";
import { time, type Fields } from "../../swarm/data.ts";
import { lacksClients } from "../../swarm/focused.ts";
import { generateBase } from "../../swarm/generate.ts";
import { generationOf, loadGenerated, swarmScenario } from "../../swarm/plan.ts";
import { PRODUCERS } from "../../swarm/workload/workload.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import type { Range } from "./range.ts";

const NAME = "denseLoad";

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

const setsLoad = (workload: Fields = {}): boolean => LOAD_KEYS.some((key) => key in workload);

export const denseLoad: Range = {
  name: NAME,
  steps: 48_000,

  applies({ plan, protocols }) {
    if (plan.swarm === undefined || plan.module === undefined) return false;
    const { protocol, stated, faultLengthMs } = generationOf(plan, protocols);
    const workload = protocol.swarm?.workload;

    const hasRequests = !lacksClients(protocol) && !isProgram(protocol.client) && stated.workload?.["clients"] !== 0;
    const isLoadChosen = setsLoad(stated.workload) || setsLoad(workload) || excludes(protocol, "sustainedLoad");
    const isTimed = "duration" in stated || (stated.faults?.length ?? 0) > 0 || faultLengthMs !== undefined;
    return hasRequests && !isLoadChosen && !isTimed;
  },

  *propose({ seed }) {
    const data = ifValid(() => denseScenario(seed));
    if (data === undefined) return;

    const scenario = loadGenerated(seed, data);
    const load = { kind: "dense", scenario } as const;
    yield { scenario: () => scenario, countsAs: { name: NAME, choosesChecks: true, load } };
  },
};

/** Undefined if the protocol's `plan` chooses the load of this seed. */
function denseScenario({ plan, job, protocols }: SeedContext): ScenarioData | undefined {
  const generation = { ...generationOf(plan, protocols), ...RUN };
  const { context, base } = generateBase(generation, job.seed, 0);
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
  const scenario = swarmScenario(plan, job, protocols, { ...RUN, stated: { ...stated, workload } });

  const untimed = scenario.expect.flatMap((expected) =>
    expected.type === "consistency" && !isEventual(expected.level) ? expected.level : [],
  );
  const { data } = scenario.generated!;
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
