/** The checks of a history, for the end of a run and for a run in progress. */
import { HistoryError, type HistoryEvent, type Operation } from "../../../check/history.ts";
import { check } from "../../../check/index.ts";
import { writesLost, type Ending } from "../../../check/lost.ts";
import type { Verdict } from "../../../check/verdict.ts";
import { costs } from "../../../runtime/cost-meter.ts";
import { thrownInWords } from "../../../runtime/thrown.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { World } from "../../../world/world.ts";
import { hintedIn, logsOf, unappliedIn } from "../../replicas/lost-writes/node-logs.ts";
import { heldBy, holdsIn } from "../../replicas/node-views.ts";
import { usualPromises } from "../../../scenario/contract/guarantees.ts";

type History = readonly HistoryEvent[] | readonly Operation[];

export function checkHistory(
  { operations }: World,
  { model }: Scenario,
  history: History,
  options: Parameters<typeof check>[1] & { readonly consistency: string },
): Verdict {
  try {
    costs.meter?.start();
    const verdict = check(history, { ...options, ...(model !== undefined && { model }) });
    costs.meter?.stop("checker", options.consistency);
    return verdict;
  } catch (error) {
    if (!(error instanceof HistoryError) && typeof model !== "object") throw error;
    const name = typeof model === "object" ? model.name : (model ?? "");
    const detail =
      error instanceof HistoryError
        ? `the history cannot be checked: ${error.problems[0]?.message ?? error.message}`
        : `the model ${name} threw ${thrownInWords(error)}`;
    const { consistency } = options;
    return { verdict: "unknown", consistency, algorithm: "", operations, explored: 0, model: name, detail };
  }
}

export function countLostWrites(
  world: World,
  { protocol, model }: Scenario,
  history: History,
  ending: Partial<Ending> & Pick<Ending, "settledNs">,
): number | null {
  try {
    const { converged, linearizable } = usualPromises(protocol);
    const merges = converged !== undefined && linearizable === undefined;
    const held = heldBy(world);
    return writesLost(history, model, {
      held,
      holds: holdsIn(world, held),
      logs: logsOf(world),
      unapplied: [...unappliedIn(world), ...hintedIn(world)],
      merges,
      ...ending,
    });
  } catch (error) {
    // A custom model that throws is reported by the checks that use it.
    if (typeof model === "object") return null;
    throw error;
  }
}
