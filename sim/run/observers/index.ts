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
import { observeArchitecture } from "./architecture.ts";
import { observeBacklog } from "./backlog.ts";
import { observeConditions } from "./conditions.ts";
import { observeConflicts } from "./conflicts.ts";
import { observeDisruptions } from "./disruptions.ts";
import { observeCopies } from "./copies.ts";
import { observeExpectations } from "./expectations.ts";
import { observeFacts } from "./facts.ts";
import { observeFailover } from "./failover.ts";
import { observeFates } from "./fates.ts";
import { observeFaults } from "./faults.ts";
import { observeGeography } from "./geography.ts";
import { observeHarm } from "./harm.ts";
import { observeHistory } from "./history.ts";
import { observeImpact } from "./impact.ts";
import { observeDrawing, observeInput } from "./input.ts";
import { observeNamesake } from "./namesake.ts";
import { observeInvariants } from "./invariants.ts";
import { observeLeaderGaps } from "./leader-gaps.ts";
import { observeLimits } from "./limits.ts";
import { observeLostChanges } from "./lost-changes.ts";
import { observeMetrics } from "./metrics.ts";
import { observeMonitoring } from "./monitoring.ts";
import type { Observe } from "./observer.ts";
import { observeOutcomes } from "./outcomes.ts";
import { observePending } from "./pending.ts";
import { observeProgress } from "./progress.ts";
import { observeReplicas } from "./replicas.ts";
import { observeRules } from "./rules.ts";
import { observePins, observeSchedule } from "./schedule.ts";
import { observeScript } from "./script.ts";
import { observeSettings } from "./settings.ts";
import { observeSpread } from "./spread.ts";
import { observeStartup } from "./startup.ts";
import { observeSubject } from "./subject.ts";
import { observeOutput, observeTrace } from "./trace.ts";
import { observeTransport } from "./transport.ts";
import { observeTwins } from "./twins.ts";
import { observeUntestedChecks } from "./untested-checks.ts";
import { observeUtilization } from "./utilization.ts";
import { observeWork } from "./work.ts";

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
