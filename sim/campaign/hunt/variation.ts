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
  const isOpen = workload?.target === undefined && workload?.script === undefined && world.workload.clients > 0;
  return isOpen && world.workload.target !== "any"
    ? [{ share: 0.5, overrides: [{ path: "workload.target", value: "any" }] }]
    : [];
}

/**
 * Makes the random faults outlast the workload in some runs. Clients that continue after the faults, to show progress,
 * overwrite the damage. In these runs some nodes receive the last writes only after healing, or never.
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
  const end = world.duration - converged.within;
  if (openEndedFaults.length === 0 || end <= from) return [];
  const shorterWorkload =
    workload?.until === undefined && workload?.script === undefined
      ? [{ path: "workload.until", value: formatDuration(wholeMs(end - (end - from) * OUTLASTING_SHARE)) }]
      : [];
  const faultWindow = `[${formatDuration(from)}, ${formatDuration(Math.max(end, until))}]`;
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

/** The share of the run by which the faults outlast the workload. */
const OUTLASTING_SHARE = 0.2;
const wholeMs = (ns: number): number => Math.round(ns / NS_PER_MS) * NS_PER_MS;

/** Whether a fault is a random schedule without its own time window. */
export function isFreeStorm(fault: unknown): boolean {
  return typeof fault === "object" && fault !== null && "random" in fault && !("between" in fault) && !("for" in fault);
}
