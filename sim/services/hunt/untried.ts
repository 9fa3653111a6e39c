/** The kinds of fault that could affect a scenario's services, and the test's actions, that no run of a hunt had. */
import { runsWith } from "../../campaign/coverage/covered.ts";
import type { HuntReport } from "../../campaign/hunt/tally.ts";
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import { gapsIn, untested, type Untested } from "../../campaign/ledger/ledger.ts";
import { sumBy } from "../../data/sum.ts";
import { serviceTimerText } from "../../explain/remarks/additional-runs.ts";
import { CHILD_KILLED } from "../../runtime/process.ts";
import { realInstances, type Deployment } from "../../scenario/services/config.ts";
import { countOf } from "../../text/units.ts";
import { restrictionIn } from "./additional/job.ts";
import type { SearchPlan } from "./search.ts";

/** The kinds of fault that apply to any scenario, to one with several instances, and to one with real programs. */
const OF_ALL = ["stop", "kill", "crash", "pause", "deploy", "reset", "hold", "block", "slow", "flaky", "skew"];
const OF_SEVERAL = ["isolate", "partition"];
const OF_PROGRAMS = ["diskError", "killChild", "silentClient", "diskFull", "diskSlow", "diskStall", "bitrot", "stall"];
/** A hunt adds these only if they are among its ordinary faults. */
const NOT_IN_PATTERNS = ["deploy", "diskError", "killChild", "silentClient", "bitrot"];

export function untriedFaults(
  deployment: Deployment,
  { faults, covered, actions = [] }: Pick<HuntReport, "faults" | "covered" | "actions">,
  plan: SearchPlan | undefined,
): Untested[] {
  const instances = deployment.services.flatMap((service) => (service.isJob ? [] : service.instances));
  const hasPrograms = realInstances(deployment).some((instance) => instances.includes(instance));
  const kinds = [...OF_ALL, ...(instances.length > 1 ? OF_SEVERAL : []), ...(hasPrograms ? OF_PROGRAMS : [])];
  const untried = kinds.filter((kind) => !faults[kind]?.runs);

  const ordinary: string[] = plan?.ordinary?.flat().map(({ kind }) => kind) ?? [];
  const manual = untried.filter((kind) => plan && NOT_IN_PATTERNS.includes(kind) && !ordinary.includes(kind));
  const isChildless =
    faults["killChild"] !== undefined && runsWith(covered, { kind: "emit", name: CHILD_KILLED }) === 0;

  const called = actions.map(({ name }) => name);
  return [
    ...untested("actions", "never called: ", deployment.actions?.filter((name) => !called.includes(name)) ?? []),
    ...untested(
      "faults",
      "never injected: ",
      untried.filter((kind) => !manual.includes(kind)),
    ),
    ...untested("ineffective faults", "found no worker process: ", isChildless ? ["killChild"] : []),
    ...untested("opt-in faults", "injected only if the scenario lists them: ", manual),
  ];
}

/**
 * The services' timers that no fault outlasted, and the additional runs without a verdict. The shortest timers come
 * first, because an outage in production is most likely to outlast those.
 */
export function unreachedTimers(plan: CampaignPlan, { longerTimers, ledger }: HuntReport): Untested[] {
  const restriction = restrictionIn(plan);
  const why = restriction === undefined ? "" : ` (the scenario's \`${restriction}\` rules out longer faults)`;
  const discarded = sumBy(gapsIn(ledger), ({ reason, runs }) => (reason === "discarded" ? runs : 0));
  const undecided = discarded === 0 ? [] : [`${countOf(discarded, "additional run")} had no verdict`];
  return [
    ...untested("timers", `no fault outlasted${why}: `, longerTimers.toReversed().map(serviceTimerText)),
    ...untested("checks", "", undecided),
  ];
}
