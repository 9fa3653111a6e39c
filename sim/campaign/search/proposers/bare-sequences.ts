/**
 * Runs a protocol's `bareSearch` for one seed of a hunt. A failure counts only if the simulator reproduces it.
 *
 * A CRDT from `defineCrdt` (`protocols/crdt/custom`) has a `bareSearch`, which runs before each seed's scenario.
 * "Bare" means without a simulated network: it applies updates and merges directly, checks the type's invariants,
 * and shrinks a failure itself. The simulator must then reproduce that failure from an explicit schedule.
 */
import { Stream } from "../../../kernel/stream.ts";
import { isBareSearch, type BareCounterexample } from "../../../protocol/search/bare-search.ts";
import { Dice } from "../../../scenario/random/dice.ts";
import { STEP_NS } from "../../../world/schedule/step.ts";
import { timeText, writeData } from "../../shrink/data.ts";
import { generationOf } from "../../swarm/plan.ts";
import { inSlices } from "../../jobs/slices.ts";
import { loadFor } from "../../../scenario/load.ts";
import type { Proposals } from "../proposer.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import { NO_GUARANTEES } from "../../../scenario/protocol/added-guarantees.ts";
import { NEWEST_VERSION } from "../../../scenario/versions/defaults.ts";

const NAME = "merges without a network";

/** Bare sequences would ignore these settings, so a hunt that fixes one has none. */
const RESTRICTIONS = ["workload", "faults", "clocks", "expect", "guarantees"];

export function* bareSequences({ plan, job, protocols, guard }: SeedContext): Proposals {
  if (plan.swarm === undefined || plan.mutant !== undefined || plan.isBasic) return [];

  const { protocol, stated } = generationOf(plan, protocols);
  if (!isBareSearch(protocol.bareSearch)) return [];

  const detail = RESTRICTIONS.find((key) => key in stated);
  if (detail !== undefined) return [{ checkGaps: [{ name: NAME, reason: "fixedSetting", detail }] }];

  const nodes = typeof stated["nodes"] === "number" ? stated["nodes"] : undefined;
  const search = protocol.bareSearch(new Dice(new Stream(`${job.seed}/bare`)), nodes);
  const { updates, merges, counterexample } = inSlices(
    search,
    guard,
    (progress) => `in the last of these steps:\n${progress?.().steps.slice(-20).join("\n")}`,
  );
  const counts = { bareUpdates: updates, bareMerges: merges };
  if (counterexample === undefined) return [{ counts }];

  const minimal = { text: scenarioText(String(stated["protocol"]), counterexample), steps: counterexample.steps };
  const run = yield { scenario: () => loadFor(protocol, minimal.text, plan.file), isFull: true };
  const failure = run?.failures[0];
  if (failure === undefined) {
    throw new Error(`these steps failed, but not in the simulator:\n${minimal.steps.join("\n")}`);
  }

  const cause = { shape: `${failure.name}: ${failure.symptom}`, minimal, walked: undefined };
  return [
    { counts, counted: { run: { ...run!, failures: [failure] }, as: { name: NAME, cause, replacesOwnRun: true } } },
  ];
}

function scenarioText(protocol: string, { nodes, options, schedule, steps }: BareCounterexample): string {
  const data = {
    version: NEWEST_VERSION,
    name: `A counterexample for ${protocol}`,
    protocol,
    options,
    nodes,
    duration: timeText((schedule.length + 1) * STEP_NS),
    workload: { clients: nodes },
    schedule,
    expect: { invariants: true },
    ...NO_GUARANTEES,
  };
  return steps.map((step) => `# ${step.replace(/\s/g, " ")}\n`).join("") + writeData(data);
}
