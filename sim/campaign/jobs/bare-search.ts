/**
 * Runs a protocol's `bareSearch` for one seed of a hunt. A failure counts only if the simulator reproduces it.
 *
 * A type from `defineCrdt` (`protocols/crdt/custom`) also has a `bareSearch`, which `afterBareSearch` runs before each
 * seed's scenario in a hunt. It applies the checks of the type's invariants to updates and merges without a world, and
 * shrinks a failure itself. The simulator must then reproduce that failure from an explicit schedule.
 */
import { Stream } from "../../kernel/stream.ts";
import { isBareSearch, type BareCounterexample } from "../../protocol/bare-search.ts";
import { Dice } from "../../scenario/random/dice.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { STEP_NS } from "../../world/schedule/step.ts";
import { timeText, writeData } from "../shrink/data.ts";
import { statedIn } from "../swarm/plan.ts";
import type { CampaignPlan, Job, Outcome } from "./job.ts";
import type { Means } from "./run-job.ts";
import { inSlices } from "./slices.ts";
import { loadFor } from "../../scenario/load.ts";
import { withGaps } from "../checks/account.ts";

type RunOutcome = Omit<Outcome, "index" | "seed">;

/** Bare sequences would ignore these settings, so a hunt that fixes one has none. */
const RESTRICTIONS = ["workload", "faults", "clocks", "expect"];

/** `simulate` runs the given scenario, or else the seed's own. */
export function afterBareSearch(
  plan: CampaignPlan,
  { seed, isAsWritten }: Job,
  means: Means,
  simulate: (scenario?: Scenario) => RunOutcome,
): RunOutcome {
  if (plan.swarm === undefined || plan.mutant !== undefined || isAsWritten) return simulate();
  const stated = statedIn(plan);
  const name = String(stated["protocol"]);
  const protocol = means.protocols[name];
  if (!isBareSearch(protocol?.bareSearch)) return simulate();
  const detail = RESTRICTIONS.find((key) => key in stated);
  if (detail !== undefined)
    return withGaps(simulate(), [{ name: "merges without a network", reason: "fixedSetting", detail }]);
  const nodes = typeof stated["nodes"] === "number" ? stated["nodes"] : undefined;
  const search = protocol.bareSearch(new Dice(new Stream(`${seed}/bare`)), nodes);
  const { updates, merges, counterexample } = inSlices(
    search,
    means.guard,
    (progress) => `in the last of these steps:\n${progress?.().steps.slice(-20).join("\n")}`,
  );
  const minimal = counterexample && { text: scenarioText(name, counterexample), steps: counterexample.steps };
  const outcome = simulate(minimal && loadFor(protocol, minimal.text, plan.file));
  const operations = { invoked: 0, answered: 0, ...outcome.operations, bareUpdates: updates, bareMerges: merges };
  if (minimal === undefined) return { ...outcome, operations };
  const [failure] = outcome.failures;
  if (failure === undefined)
    throw new Error(`these steps failed, but not in the simulator:\n${minimal.steps.join("\n")}`);
  const shape = `${failure.name}: ${failure.symptom}`;
  return { ...outcome, operations, failures: [{ ...failure, shape, minimal }] };
}

function scenarioText(protocol: string, { nodes, options, schedule, steps }: BareCounterexample): string {
  const data = {
    version: 1,
    name: `A counterexample for ${protocol}`,
    protocol,
    options,
    nodes,
    duration: timeText((schedule.length + 1) * STEP_NS),
    workload: { clients: nodes },
    schedule,
    expect: { invariants: true },
  };
  return steps.map((step) => `# ${step.replace(/\s/g, " ")}\n`).join("") + writeData(data);
}
