/**
 * Makes sure that even a short hunt includes the four basic faults: loss, duplication, a crash and a partition. The
 * tenth job generates the first ten scenarios again, and adds one run for each kind that none of them has.
 *
 * A hunt of a protocol (`plan.swarm`) generates that run. A hunt of a written scenario narrows its `random` fault to
 * the kind.
 */
import type { AnyProtocol } from "../../../protocol.ts";
import { drawable } from "../../../scenario/random/kinds.ts";
import { forSeed } from "../../arbitraries/seed-plan.ts";
import { scenarioOf } from "../../jobs/scenario.ts";
import { fixedTiming, ifValid } from "../../long-faults/scenarios.ts";
import { readData } from "../../shrink/data.ts";
import { nodeNames } from "../../swarm/cluster.ts";
import { isFields, type Fields, type SwarmData } from "../../swarm/data.ts";
import { anyTarget, fault, type Stage } from "../../swarm/faults/patterns.ts";
import { featuresOf } from "../../../scenario/contract/features.ts";
import type { Generation } from "../../swarm/generate.ts";
import { hasQuickForm, statedIn, type PlannedScenario } from "../../swarm/plan.ts";
import { positionOf } from "../budget/position.ts";
import type { Proposal } from "../proposer.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import { generatedWith, type Range } from "./range.ts";
import { excludedFeatures } from "../../../scenario/contract/assumptions.ts";

const FIRST_RUNS = 10;

/** By kind: the fault's target and settings. */
const BASIC_FAULTS = {
  flaky: () => ({ nodes: "all", loss: "20%" }),
  duplicate: () => ({ nodes: "all", rate: "50%" }),
  crash: anyTarget,
  partition: ({ dice, scene }: Stage) => drawable["partition"]!.draw(dice, scene).value,
};

type Kind = keyof typeof BASIC_FAULTS;
const KINDS = Object.keys(BASIC_FAULTS) as Kind[];

/**
 * The generator's settings for a run with one fault of this kind. Duplication starts at time 0 where that is allowed,
 * because it needs no warm-up, and many messages are sent only at the start.
 */
const onlyFault = (kind: Kind): Partial<Generation> => ({
  kind: "usual",
  pattern(stage, { plan }) {
    const from = kind === "duplicate" && plan.faultsFromMs === undefined ? 0 : stage.from;
    return stage.kinds.includes(kind) ? fault(stage, from, Infinity, { [kind]: BASIC_FAULTS[kind](stage) }) : [];
  },
});

/**
 * The basic kinds that a scenario is sure to exercise. A fault does not count if it waits for an event (`when`, `amid`)
 * or hits only clients. Nor does duplication on FIFO links, or anything but a crash in a cluster of one node.
 */
function kindsIn(protocol: AnyProtocol, data: SwarmData): Kind[] {
  const isCertain = (item: Fields): boolean => {
    if ("when" in item || "amid" in item || "clog" in item) return false;
    return !featuresOf({ faults: [item] }).has("clientFaults");
  };
  const features = featuresOf({ ...data, workload: {}, faults: data.faults?.filter(isCertain) ?? [] });
  if (features.has("fifo")) features.delete("duplicate");
  const hasLinks = nodeNames(protocol, data).length > 1;
  return KINDS.filter((kind) => features.has(kind) && (hasLinks || kind === "crash"));
}

/** The same for a loaded scenario, whose transport is known: TCP hides duplicates. */
function kindsOf(scenario: PlannedScenario | undefined): Kind[] {
  if (scenario === undefined) return [];
  const kinds = kindsIn(scenario.protocol, scenario.generated?.data ?? readData(scenario.source));
  return kinds.filter((kind) => kind !== "duplicate" || scenario.world.network.transport !== "tcp");
}

/**
 * The kinds that no first run has, and that the protocol does not exclude. Those runs may be in other workers or
 * shards, so their scenarios are generated again.
 */
function missingIn(firstRuns: readonly SeedContext[]): Kind[] {
  let missing = KINDS;
  for (const { plan, job, protocols } of firstRuns) {
    const scenario = ifValid(() => scenarioOf(plan, job, protocols));
    const coveredOrExcluded = [...kindsOf(scenario), ...(scenario ? excludedFeatures(scenario.protocol) : [])];
    missing = missing.filter((kind) => !coveredOrExcluded.includes(kind));
    if (missing.length === 0) break;
  }
  return missing;
}

/** A generated scenario whose only fault is of this kind. A slow protocol needs the timescale of its `slowStart`. */
function generatedWithOnly(kind: Kind, seed: SeedContext, slowStart: Partial<Generation> | undefined): Proposal {
  const proposal = generatedWith(seed, { ...slowStart, ...onlyFault(kind), hasRealTiming: true });
  return hasQuickForm(seed.plan) ? proposal : { scenario: proposal.scenario };
}

/** The scenario's `random` fault, narrowed to this kind. Its other limits stay. */
function writtenWithOnly(kind: Kind, { plan, job, protocols }: SeedContext): Proposal {
  const allows = ({ random }: Fields): boolean => isFields(random) && [random["kinds"] ?? kind].flat().includes(kind);
  const index = statedIn(plan).faults?.findIndex(allows) ?? -1;
  const narrowed = [{ path: `faults.${index}.random.kinds`, value: `[${kind}]` }];
  return { scenario: () => (index < 0 ? undefined : ifValid(() => scenarioOf(plan, job, protocols, narrowed))) };
}

export const basicFaults: Range = {
  name: "basicFaults",

  // A scenario that expects a violation, or pins its timing, depends on its own faults.
  applies({ plan }) {
    if (plan.basicFaults !== true) return false;
    return (plan.swarm ? plan.swarm.faultLengthMs : fixedTiming(plan)) === undefined;
  },

  *propose({ seed, ownRun }) {
    const { plan, job } = seed;
    if (positionOf(job) !== FIRST_RUNS) return;

    const seeds = Array.from({ length: FIRST_RUNS }, (_, back) => job.seed - back).filter((number) => number >= 0);
    const firstRuns = seeds.map((number) => forSeed(seed, number));

    for (const kind of missingIn(firstRuns)) {
      // A generated cluster, its links or its options may rule the kind out, so each of the first seeds is tried.
      for (const firstRun of plan.swarm ? firstRuns : [seed]) {
        const proposal = plan.swarm ? generatedWithOnly(kind, firstRun, ownRun.slowStart) : writtenWithOnly(kind, seed);
        if (!kindsOf(proposal.scenario()).includes(kind)) continue;

        yield { ...proposal, countsAs: { name: "basicFaults", uses: [kind] } };
        break;
      }
    }
  },
};
