/**
 * The gate's rule for operations. One that the user's workload invoked may go, and a transaction may lose steps. It
 * keeps its time, client, node and key.
 */
import { ms } from "../../../kernel/time.ts";
import { metricInfo } from "../../../metrics/index.ts";
import { splitSlice } from "../../../metrics/slices.ts";
import { TXN } from "../../../world/clients/steps.ts";
import { faultsOf, isEqual, scriptOf, startOf, without, type Fields, type ScenarioData } from "../data.ts";
import { earliestStartOf } from "./faults.ts";
import type { FoundRun } from "./gate.ts";
import { ROUNDING_NS, unmatched } from "./parts.ts";

/** A write that starts this long before a fault usually completes without it. */
const WRITE_NS = ms(50);

export function allowsOperations(candidate: ScenarioData, before: ScenarioData, found: FoundRun): boolean {
  const script = scriptOf(candidate);
  const earlier = scriptOf(before);
  if (script === undefined || script === earlier) return true;

  const { from, target } = found.scenario.world.workload;
  if (script.some((operation) => "at" in operation && startOf(operation) < from)) return false;

  // The first script is the record of a run.
  if (earlier === undefined) return true;

  // A guarantee may hold only for clients that stay with their node.
  if (found.generated.hasOperations) return target !== "sticky" || nodeChanges(script) <= nodeChanges(earlier);

  const keepsEarlyWrite = hasWriteBeforeFaults(candidate, found) || !hasWriteBeforeFaults(before, found);
  return keepsEarlyWrite && isPartOfScript(script, earlier, found);
}

/** How many nodes the clients use besides the first of each. */
function nodeChanges(script: readonly Fields[]): number {
  const clients = new Set(script.map(({ client }) => client));
  const connections = new Set(script.map(({ client, to }) => `${client} ${to}`));
  return connections.size - clients.size;
}

/** A correct design may refuse every operation that meets a fault, and a run without an answer has no verdict. */
function hasWriteBeforeFaults(data: ScenarioData, { observation }: FoundRun): boolean {
  const script = scriptOf(data) ?? [];
  const faults = faultsOf(data);
  if (script.length === 0 || faults.length === 0) return true;

  const readyNs = (observation.firstServedNs ?? 0) - ROUNDING_NS;
  const lastNs = Math.min(...faults.map(earliestStartOf)) - WRITE_NS;
  return script.some((step) => !("read" in step) && readyNs <= startOf(step) && startOf(step) < lastNs);
}

function isPartOfScript(script: readonly Fields[], earlier: readonly Fields[], { original }: FoundRun): boolean {
  // Shrinking records which node each operation went to. Without all of these, the workload's `target` decides again.
  const hasTargets = (operations: readonly Fields[] = []): boolean => operations.some((step) => "to" in step);
  const ignoredKeys = hasTargets(script) || hasTargets(scriptOf(original)) ? [] : ["to"];
  const requestOf = (operation: Fields): Fields => without(operation, "at", "returns", TXN, ...ignoredKeys);

  const isPart = (operation: Fields, source: Fields): boolean =>
    Math.abs(startOf(operation) - startOf(source)) <= ROUNDING_NS &&
    isEqual(requestOf(operation), requestOf(source)) &&
    isSubsequence([operation[TXN]].flat(), [source[TXN]].flat());
  return unmatched(script, earlier, isPart).next().done === true;
}

function isSubsequence(steps: readonly unknown[], earlier: readonly unknown[]): boolean {
  let matched = 0;
  for (const step of earlier) {
    if (matched < steps.length && isEqual(step, steps[matched])) matched += 1;
  }
  return matched === steps.length;
}

/** The name of a metric that summarizes samples, other than by their extremes. */
const AVERAGE = /\.(mean|p[\d.]+)$/;

/**
 * Whether the violated limit would get stricter with fewer operations or a shorter run. Of two operations,
 * `availability: ">= 95%"` demands both, and `operations.ok: ">= 100"` is out of reach.
 */
export function dependsOnWholeWorkload({ scenario, target }: FoundRun): boolean {
  const limit = scenario.expect.find((expected) => expected.type === "metric" && expected.metric === target.name);
  if (limit?.type !== "metric") return false;

  const { metric, comparison, value } = limit;
  const unit = metricInfo(metric)?.unit;
  const demandsEvery = unit === "ratio" && value === 1;
  const demandsNone = value === 0 && (comparison === "==" || comparison === "<=");
  if (demandsEvery || demandsNone) return false;

  const isUpperLimit = comparison === "<" || comparison === "<=";
  const isShare = unit === "ratio" || unit === "number" || AVERAGE.test(splitSlice(metric).metric);
  return isShare || !isUpperLimit;
}
