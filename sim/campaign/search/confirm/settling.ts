/**
 * Confirms a violation under a load that may be too much for a correct design. A backlog explains a missed deadline,
 * and a violated `onEnd` invariant, which assumes that the backlog is gone. It explains no violation of safety.
 *
 * - Under a steady load, such a failure counts only if the same cluster, without faults, keeps up with several times
 *   that load.
 * - Under a dense load, it counts only if the replicas still differ after they have stopped changing.
 */
import { ms } from "../../../kernel/time.ts";
import { OBSERVERS } from "../../../observe/index.ts";
import { comparedParts } from "../../../protocol/parts.ts";
import { probe } from "../../../run/probe.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { isLiveness } from "../../checks/generated.ts";
import type { Failure } from "../../jobs/job.ts";
import { readData, sectionOf, timeText, type ScenarioData } from "../../shrink/data.ts";
import { generationOf, loadGenerated } from "../../swarm/plan.ts";
import { withinMs } from "../../swarm/timeline.ts";
import { discarded, fold, type SeedOutcome } from "../fold.ts";
import type { Proposal } from "../proposer.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import { runProposal } from "../run-proposal.ts";

/** The share of its operations that a cluster completes if it keeps up. Some are lost before it has a leader. */
const KEEPS_UP = 0.9;

/** The replicas are watched for at most so many deadlines of `converged`, and so many steps. */
const WATCH = { deadlines: 40, steps: 400_000, stepsPerSample: 100 };

/** Returns the failure if it counts, and otherwise the seed's outcome without it. */
export function confirmUnderLoad(seed: SeedContext, failed: SeedOutcome): SeedOutcome {
  const load = failed.violation?.counting.load;
  if (load === undefined) return failed;

  const { before, counting } = failed.violation!;
  const { invariants = [] } = generationOf(seed.plan, seed.protocols).protocol;
  const atEnd = invariants.flatMap(({ name, onEnd }) => (onEnd === undefined ? [] : name));
  const unsafe = failed.failures.filter(({ name }) => !isLiveness(name) && !atEnd.includes(name));
  if (unsafe.length > 0) return { ...failed, failures: unsafe };

  if (load.kind === "steady") {
    return keepsUp(seed, load.control) ? failed : discarded(before, counting.name, "overload");
  }

  const settled = failed.failures.some(isDivergence) ? untilReplicasSettle(seed, load.scenario) : undefined;
  const run = settled && runProposal(seed, { scenario: () => loadGenerated(seed, settled) });
  if (run?.kind !== "fail") return fold(before, run, counting);

  const divergences = run.failures.filter(isDivergence);
  return divergences.length === 0 ? before : fold(before, { ...run, failures: divergences }, counting);
}

function keepsUp(seed: SeedContext, control: Proposal): boolean {
  const run = runProposal(seed, control);
  const { invoked = 0, answered = 0 } = run?.operations ?? {};
  return run?.kind === "pass" && answered >= KEEPS_UP * invoked;
}

const isDivergence = ({ name, symptom }: Failure): boolean => name === "converged" && symptom === "diverged";

/** Extends `converged` until no replica has changed for a whole deadline. Undefined if they go on changing. */
function untilReplicasSettle(seed: SeedContext, scenario: Scenario): ScenarioData | undefined {
  const data = readData(scenario.source);
  const expect = sectionOf(data, "expect");
  const deadlineNs = ms(withinMs(expect, "converged"));
  const { duration, workload } = scenario.world;

  const longer = loadGenerated(seed, { ...data, duration: timeText(duration + WATCH.deadlines * deadlineNs) });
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
