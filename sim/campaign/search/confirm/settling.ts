/** Finds out when the replicas of an overloaded run stop changing, so that `converged` can be checked after that. */
import { ms } from "../../../kernel/time.ts";
import { OBSERVERS } from "../../../observe/index.ts";
import { comparedParts } from "../../../protocol/parts.ts";
import { probe } from "../../../run/probe.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import { readData, sectionOf, timeText } from "../../shrink/data.ts";
import { loadGenerated } from "../../swarm/plan.ts";
import { withinMs } from "../../swarm/timeline.ts";

/** The replicas are watched for at most so many deadlines of `converged`, and so many steps. */
const WATCH = { deadlines: 40, steps: 400_000, stepsPerSample: 100 };

/** Extends `converged` until no replica has changed for a whole deadline. Undefined if they go on changing. */
export function untilReplicasSettle(seed: SeedContext, scenario: Scenario): Scenario | undefined {
  const data = readData(scenario.source);
  const expect = sectionOf(data, "expect");
  const deadlineNs = ms(withinMs(expect, "converged"));
  const { duration, workload } = scenario.world;

  const longer = loadGenerated(seed, { ...data, duration: timeText(duration + WATCH.deadlines * deadlineNs) });
  const changedNs = lastChangeNs(longer, deadlineNs);
  if (changedNs === undefined) return undefined;

  const extensionNs = ms(Math.ceil((changedNs - workload.until) / ms(1)));
  const converged = { ...Object(expect["converged"]), within: timeText(deadlineNs + extensionNs) };
  return loadGenerated(seed, { ...data, duration: timeText(duration + extensionNs), expect: { ...expect, converged } });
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
