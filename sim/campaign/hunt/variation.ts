/**
 * Varies a hunt's runs beyond their random faults. Some bugs show only if clients keep contacting a deposed leader, and
 * some only if no later write overwrites the damage.
 *
 * `withVariations` adds the variations to the plan once, and `variedBy` chooses among them for each seed. For
 * example, half of the runs get `workload.target: any`. That applies only if the user wrote no `target`.
 */
import { Stream } from "../../kernel/stream.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import { planChecks, withDropped } from "../checks/plan.ts";

/** Overrides that apply to a share of the runs. */
export interface Variation {
  readonly share: number;
  readonly overrides: readonly Override[];
}

/** The overrides of one seed's run. */
export function variedBy({ varied = [] }: Pick<CampaignPlan, "varied">, seed: number): Override[] {
  return varied.flatMap(({ share, overrides }, at) =>
    new Stream(`${seed}/campaign/varied/${at}`).next() < share ? overrides : [],
  );
}

/** Adds the variations that the plan's scenario leaves open. */
export function withVariations(plan: CampaignPlan, scenario: Scenario): CampaignPlan {
  const contents = new ScenarioDocument(plan.text, plan.file).yaml.toJS() as WrittenScenario;
  // The checks for runs whose faults outlast the workload. They lack `progress`, because the clients have stopped.
  const checks = planChecks({ purpose: "faultsAfterWorkload", expect: contents.expect ?? {} });
  const lateFaults = faultsOutlastWorkload(contents, scenario, checks.expect);
  const varied = [...clientsUseAnyNode(contents, scenario), ...lateFaults];
  return withDropped({ ...plan, varied }, lateFaults.length > 0 ? checks.gaps : []);
}

interface WrittenScenario {
  readonly workload?: { readonly target?: unknown; readonly script?: unknown; readonly until?: unknown } | null;
  readonly faults?: readonly unknown[] | null;
  readonly expect?: { readonly [name: string]: unknown } | null;
}

/** Lets clients pick any node, because those that stay with the current leader never contact a deposed one. */
function clientsUseAnyNode({ workload }: WrittenScenario, { world }: Scenario): Variation[] {
  const leavesTargetOpen =
    workload?.target === undefined && workload?.script === undefined && world.workload.clients > 0;
  return leavesTargetOpen && world.workload.target !== "any"
    ? [{ share: 0.5, overrides: [{ path: "workload.target", value: "any" }] }]
    : [];
}

/**
 * Makes the random faults outlast the workload in 40% of the runs. Normally clients continue after the faults, to show
 * progress, and their writes overwrite any damage. In these runs some nodes receive the last writes only after healing,
 * or never, which `converged` then detects.
 *
 * It applies only to a scenario that expects both `progress` and `converged`. `checks` replaces its `expect`.
 */
function faultsOutlastWorkload(
  { faults, expect, workload }: WrittenScenario,
  { expect: expectations, world }: Scenario,
  checks: object,
): Variation[] {
  const converged = expectations.find((expectation) => expectation.type === "converged");
  if (expect?.["progress"] === undefined || !Array.isArray(faults)) return [];
  if (converged === undefined || !("within" in converged)) return [];
  // Final reads come after healing, and would have no time left.
  if (world.workload.final !== undefined) return [];
  const openEndedFaults = [...faults.keys()].filter((at) => isFreeStorm(faults[at]));
  const { from, until } = world.workload;
  // The faults may last until only the deadline of `converged` is left.
  const faultsEnd = world.duration - converged.within;
  if (openEndedFaults.length === 0 || faultsEnd <= from) return [];
  const shorterWorkload =
    workload?.until === undefined && workload?.script === undefined
      ? [{ path: "workload.until", value: formatDuration(wholeMs(faultsEnd - (faultsEnd - from) * OUTLASTING_SHARE)) }]
      : [];
  const faultWindow = `[${formatDuration(from)}, ${formatDuration(Math.max(faultsEnd, until))}]`;
  return [
    {
      share: 0.4,
      overrides: [
        { path: "expect", value: JSON.stringify(checks) },
        ...shorterWorkload,
        ...openEndedFaults.map((at) => ({ path: `faults.${at}.between`, value: faultWindow })),
      ],
    },
  ];
}

/** The last part of the period with faults that has no workload, as a share of that period. */
const OUTLASTING_SHARE = 0.2;
const wholeMs = (ns: number): number => Math.round(ns / NS_PER_MS) * NS_PER_MS;

/** Whether an item of `faults` is `random` and has no time window (`between` or `for`). */
export function isFreeStorm(fault: unknown): boolean {
  return typeof fault === "object" && fault !== null && "random" in fault && !("between" in fault) && !("for" in fault);
}
