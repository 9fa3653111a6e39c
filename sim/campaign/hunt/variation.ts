/**
 * What differs between the runs of a hunt beside the storm. Some mistakes show only where clients go on asking a node that
 * everybody else has left, and some only in what nobody has written over since.
 */
import { Stream } from "../../kernel/stream.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import { planChecks, withDropped } from "../checks/plan.ts";

/** Settings of so large a share of the runs. */
export interface Variation {
  readonly share: number;
  readonly overrides: readonly Override[];
}

/** The settings of a seed's run that others do not have. */
export function variedBy({ varied = [] }: Pick<CampaignPlan, "varied">, seed: number): Override[] {
  return varied.flatMap(({ share, overrides }, at) =>
    new Stream(`${seed}/campaign/varied/${at}`).next() < share ? overrides : [],
  );
}

/** Adds the ways in which a plan's runs may differ, as far as its scenario leaves them open. */
export function withVariations(plan: CampaignPlan, scenario: Scenario): CampaignPlan {
  const contents = new ScenarioDocument(plan.text, plan.file).yaml.toJS() as Contents;
  const checks = planChecks({ purpose: "faultsAfterWorkload", expect: contents.expect ?? {} });
  const late = stormIsLast(contents, scenario, checks.expect);
  const varied = [...clientsAskAnybody(contents, scenario), ...late];
  return withDropped({ ...plan, varied }, late.length > 0 ? checks.gaps : []);
}

interface Contents {
  readonly workload?: { readonly target?: unknown; readonly script?: unknown; readonly until?: unknown } | null;
  readonly faults?: readonly unknown[] | null;
  readonly expect?: { readonly [name: string]: unknown } | null;
}

/** Clients that stay with who has answered them never ask a leader whom the others have replaced. */
function clientsAskAnybody({ workload }: Contents, { protocol, world }: Scenario): Variation[] {
  const isOpen = workload?.target === undefined && workload?.script === undefined && world.workload.clients > 0;
  return isOpen && protocol.client?.target !== undefined && protocol.client.target !== "any"
    ? [{ share: 0.5, overrides: [{ path: "workload.target", value: "any" }] }]
    : [];
}

/**
 * Where clients go on after the storm, so that they can be seen to get on, they write over what it has left behind. In some runs
 * it lasts longer than they do: what was written last, some nodes hear of only when all has healed, or never.
 */
function stormIsLast(
  { faults, expect, workload }: Contents,
  { expect: judged, world }: Scenario,
  checks: object,
): Variation[] {
  const converged = judged.find((one) => one.type === "converged");
  if (
    expect?.["progress"] === undefined ||
    converged === undefined ||
    !("within" in converged) ||
    !Array.isArray(faults)
  )
    return [];
  // A last look comes when all has healed, and would have no time left.
  if (world.workload.final !== undefined) return [];
  const free = [...faults.keys()].filter((at) => isFreeStorm(faults[at]));
  const { from, until } = world.workload;
  const end = world.duration - converged.within;
  if (free.length === 0 || end <= from) return [];
  const shorter =
    workload?.until === undefined && workload?.script === undefined
      ? [{ path: "workload.until", value: formatDuration(wholeMs(end - (end - from) * LONGER)) }]
      : [];
  const storm = `[${formatDuration(from)}, ${formatDuration(Math.max(end, until))}]`;
  return [
    {
      share: 0.4,
      overrides: [
        { path: "expect", value: JSON.stringify(checks) },
        ...shorter,
        ...free.map((at) => ({ path: `faults.${at}.between`, value: storm })),
      ],
    },
  ];
}

/** By such a share of the time it outlasts them. */
const LONGER = 0.2;
const wholeMs = (ns: number): number => Math.round(ns / NS_PER_MS) * NS_PER_MS;

/** Whether a fault is a random schedule that lasts as long as what is expected leaves it. */
export function isFreeStorm(fault: unknown): boolean {
  return typeof fault === "object" && fault !== null && "random" in fault && !("between" in fault) && !("for" in fault);
}
