/**
 * Takes slices of plain walks (`campaign/walks`). Such a walk is a short random schedule of deliveries, timeouts and
 * faults, and runs outside the simulator. Its violation is proposed as a scenario that is either timed, with real times,
 * or untimed, with an explicit schedule of steps.
 */
import { remark } from "../../../explain/remarks/remark.ts";
import { isAsyncNode } from "../../../guests/common/guest.ts";
import { NS_PER_MS } from "../../../kernel/time.ts";
import { isBareSearch } from "../../../protocol/search/bare-search.ts";
import { programOf } from "../../../runtime/program.ts";
import { excludes } from "../../../scenario/contract/assumptions.ts";
import { forSeed } from "../../arbitraries/seed-plan.ts";
import type { RunSummary } from "../../jobs/outcome.ts";
import { allowsLongFaults } from "../../long-faults/scenarios.ts";
import type { Generation } from "../../swarm/generate.ts";
import { generationOf } from "../../swarm/plan.ts";
import { DELAYS, unkeptSetting } from "../../walks/cluster.ts";
import { takeWalks, type Walked } from "../../walks/walks.ts";
import { closingSlices } from "../budget/closing.ts";
import { plainSlice, type Slice } from "../budget/walks.ts";
import { positionOf } from "../budget/position.ts";
import type { Effort, Proposals, Proposer } from "../proposer.ts";
import type { HuntSetup } from "../../jobs/job.ts";
import type { SeedContext } from "../../jobs/outcome.ts";

const NAME = "walks";

/** If a slice has no cluster that can be walked, only every 16th says so. A shorter hunt has few walks anyway. */
const REMARK_EVERY = 16;
/** With more background events than this per node and timescale, a run consists mostly of heartbeats. */
const MOSTLY_IDLE = 300;

/** A CRDT has bare sequences in place of walks. */
const isWanted = ({ plan, protocols }: HuntSetup): boolean =>
  plan.walks !== undefined &&
  plan.swarm !== undefined &&
  !isBareSearch(generationOf(plan, protocols).protocol.bareSearch);

/** Why this protocol or these settings cannot be walked, if they cannot. */
function obstacleOf({ protocol, stated }: Generation): string | undefined {
  if (isAsyncNode(protocol)) return "an async node runs only in the simulator";

  const needsArguments = protocol.model === "bank" || programOf(protocol)?.generator !== undefined;
  if (needsArguments) return "the protocol's operations need generated arguments";

  const delay = DELAYS.find((kind) => excludes(protocol, kind));
  if (delay !== undefined) return `they delay messages, and \`swarm.without\` lists \`${delay}\``;

  const setting = unkeptSetting(stated);
  return setting && `\`${setting}\` is set`;
}

export const plainWalks: Proposer = {
  *propose({ seed, ownRun }) {
    const { plan, job, protocols } = seed;
    if (!isWanted(seed) || obstacleOf(generationOf(plan, protocols)) !== undefined) return [];

    // Hunts from different first seeds take different walks.
    const seedOffset = Math.abs(job.seed - positionOf(job));
    const efforts: Effort[] = [];

    const scaledToMs = ownRun.slowStart?.scaledToMs ?? idleTimescaleMs(seed, ownRun);
    const slice = plan.isBasic ? undefined : plainSlice(job, ownRun.events, scaledToMs !== undefined);
    if (slice !== undefined) efforts.push(yield* walkSlice(seed, slice, seedOffset, scaledToMs));

    const closing = closingSlices(plan, job);
    let next = closing.next();
    while (!next.done && efforts.at(-1)?.counted === undefined) {
      // Each of these slices chooses again among the property's cluster sizes and options.
      const effort = yield* walkSlice(forSeed(seed, next.value.number + seedOffset), next.value, seedOffset);
      efforts.push(effort);
      next = closing.next(effort.counts?.walkSteps ?? 0);
    }
    return efforts;
  },

  omissions(hunt, tried) {
    if (!isWanted(hunt)) return [];

    const reason = obstacleOf(generationOf(hunt.plan, hunt.protocols));
    return reason === undefined && tried.includes(NAME) ? [] : [{ title: NAME, reason }];
  },
};

/** The run's timescale, if the run consists mostly of heartbeats. Its walks then wait for long timers. */
function idleTimescaleMs({ plan }: SeedContext, { watched }: RunSummary): number | undefined {
  if (!allowsLongFaults(plan, watched)) return undefined;

  const { generated, world } = watched.scenario;
  if (!generated?.allowsLongFaults) return undefined;

  const timescales = world.duration / NS_PER_MS / generated.timescaleMs;
  return watched.backgroundEvents > MOSTLY_IDLE * world.nodes.length * timescales ? generated.timescaleMs : undefined;
}

function* walkSlice(seed: SeedContext, slice: Slice, seedOffset: number, scaledToMs?: number): Proposals<Effort> {
  const generation = { ...generationOf(seed.plan, seed.protocols), scaledToMs };
  const walked = yield* takeWalks(slice, { ...seed, generation, seedOffset });
  if (walked.walks > 0) return effortOf(walked);

  return slice.number % REMARK_EVERY === 0 ? { remarks: [remark("walks.skipped", "clusters")] } : {};
}

function effortOf({ walks, steps, checks, found, unconfirmed, suspected }: Walked): Effort {
  const counts = { walks, walkSteps: steps };
  if (found !== undefined) {
    const { run, text, isTimed } = found;
    // An untimed walk is shrunk already.
    const cause = isTimed ? { walked: text } : { walked: undefined, minimal: { text, steps: [] } };
    return { counts, counted: { run, as: { name: NAME, cause } } };
  }

  const remarks = [...new Set(unconfirmed)].map((name) => remark("walks.unconfirmed", name));
  if (suspected !== undefined) {
    const { name, message } = suspected.run.failures[0]!;
    remarks.push(remark("walks.untimed", name, { message, scenario: suspected.text }));
  }
  return { counts, additionalChecks: checks, remarks };
}
