/**
 * The observers of a run. Their order is that of the figures, of the checks, and of equally serious remarks.
 *
 *     world ──events──▶ observers ──checks, figures, remarks──▶ result ──▶ tally ──▶ text, JSON, JUnit, pages
 *
 * 1. `Run` drives the world, and calls the hooks of each `Observer` listed here. An observer reads another's facts with
 *    `run.observer`.
 * 2. `resultOf` collects their fields and remarks. `explain/remarks/kinds.ts` gives each kind of remark its severity
 *    and wording, and says whether it applies under random faults. `remarkFields` derives `unchecked`, `warnings` and
 *    `notes`. `observeFacts` comes last: `run/facts` finds the facts of the headline, and `explain/facts/kinds.ts`
 *    orders and words them.
 * 3. In a campaign, `runJob` reduces the result to an `Outcome`. `RunTally` counts outcomes and their remarks, by kind
 *    and subject. `huntVerdict` also requires that the runs tested something.
 * 4. Outputs word the remarks with `explain/remarks/words.ts`, which looks only at their severity and priority.
 *
 * Lower bounds and caveats belong to one figure, and a skipped check to the list of checks, so they are not remarks.
 */
import { observeArchitecture } from "./checks/architecture.ts";
import { observeBacklog } from "./clients/backlog.ts";
import { observeConditions } from "./cluster/conditions.ts";
import { observeConflicts } from "./replication/conflicts.ts";
import { observeDisruptions } from "./clients/disruptions.ts";
import { observeCopies } from "./replication/copies.ts";
import { observeExpectations } from "./checks/expectations.ts";
import { observeFacts } from "./facts.ts";
import { observeFailover } from "./cluster/failover.ts";
import { observeFates } from "./clients/fates.ts";
import { observeFaults } from "./setup/faults.ts";
import { observeGeography } from "./setup/geography.ts";
import { observeHarm } from "./checks/harm.ts";
import { observeHistory } from "./checks/history.ts";
import { observeImpact } from "./clients/impact.ts";
import { observeDrawing, observeInput } from "./setup/input.ts";
import { observeNamesake } from "./setup/namesake.ts";
import { observeInvariants } from "./checks/invariants.ts";
import { observeLeaderGaps } from "./cluster/leader-gaps.ts";
import { observeLimits } from "./setup/limits.ts";
import { observeLostChanges } from "./checks/lost-changes.ts";
import { observeMetrics } from "./metrics.ts";
import { observeMonitoring } from "./monitoring.ts";
import type { Observe } from "./observer.ts";
import { observeOutcomes } from "./clients/outcomes.ts";
import { observePending } from "./clients/pending.ts";
import { observeProgress } from "./checks/progress.ts";
import { observeReplicas } from "./replication/replicas.ts";
import { observeRules } from "./checks/rules.ts";
import { observePins, observeSchedule } from "./checks/schedule.ts";
import { observeScript } from "./checks/script.ts";
import { observeSettings } from "./setup/settings.ts";
import { observeSpread } from "./replication/spread.ts";
import { observeStartup } from "./cluster/startup.ts";
import { observeSubject } from "./checks/subject.ts";
import { observeOutput, observeTrace } from "./trace.ts";
import { observeTransport } from "./setup/transport.ts";
import { observeTwins } from "./checks/twins.ts";
import { observeUntestedChecks } from "./checks/untested-checks.ts";
import { observeUtilization } from "./cluster/utilization.ts";
import { observeWork } from "./checks/work.ts";

export const OBSERVERS: readonly Observe[] = [
  // The recorder takes the sizes of messages from its first sink, and inlines the calls of the first two.
  observeTrace,
  observeMetrics,
  observeOutput,
  observeExpectations,
  observeScript,
  observeInput,
  observeSchedule,
  observePins,
  observeSettings,
  observeNamesake,
  observeGeography,
  observeSubject,
  observeCopies,
  observeHistory,
  observeConflicts,
  observeProgress,
  observeReplicas,
  observeSpread,
  observeFates,
  observeImpact,
  observeFailover,
  observeLeaderGaps,
  observeConditions,
  observeMonitoring,
  observePending,
  observeWork,
  observeDisruptions,
  observeUtilization,
  observeBacklog,
  observeLostChanges,
  observeTwins,
  observeFaults,
  observeDrawing,
  observeInvariants,
  observeUntestedChecks,
  observeArchitecture,
  observeRules,
  observeHarm,
  observeLimits,
  observeTransport,
  observeStartup,
  observeOutcomes,
  observeFacts,
];
