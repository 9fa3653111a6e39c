/**
 * Two ranges for timers that are longer than the usual faults. A lease of 60 s never expires in a partition of 2 s, so
 * the code behind it would go untested. Reports count both as `longFaults`, and both apply to written scenarios
 * too. `ownRun.watched` has the scenario of the seed's own run, and the timers that it set and fired.
 */
import type { ProtocolTimer } from "../../../explain/remarks/checks.ts";
import { planChecks } from "../../checks/plan.ts";
import { LongRuns, type LongRun } from "../../long-faults/choice.ts";
import { failoverRun } from "../../long-faults/failover.ts";
import { allowsLongFaults } from "../../long-faults/scenarios.ts";
import type { Watched } from "../../long-faults/timers.ts";
import { positionInRound } from "../budget/position.ts";
import { inBothForms, type Proposal } from "../proposer.ts";
import type { Range } from "./range.ts";

/** A run is aborted at so many times its estimated events. */
const MAX_OVERRUN = 4;
/** The most timers that one outage lets expire, each of which starts the next. */
const MAX_CHAIN = 3;
/** The first jobs isolate, crash and freeze the primary, once each. */
const FAILOVERS = 3;

const proposalOf = ({ scenario, events, timer }: LongRun, { scenario: usual }: Watched): Proposal => ({
  ...inBothForms(scenario),
  mostEvents: MAX_OVERRUN * events,
  // A generated scenario has its own plan of checks. A written one loses its limits on metrics.
  dropped: usual.generated ? [] : planChecks({ purpose: "longOutage", scenario: usual }).gaps,
  countsAs: { name: "longFaults", cause: { longFault: timer }, sharesTimers: true },
});

/** The primary of a preset, which is a model of a real system, is away for longer than a failover takes. */
export const failover: Range = {
  name: "longFaults",
  applies: ({ plan }) => plan.longFaults !== undefined,

  *propose({ seed, ownRun: { watched, slowStart, events } }) {
    const isDue = seed.job.isAlone || positionInRound(seed.job) <= FAILOVERS;
    if (!isDue || slowStart !== undefined || !allowsLongFaults(seed.plan, watched)) return;

    const longRun = failoverRun(seed, watched, events);
    if (longRun !== undefined) yield proposalOf(longRun, watched);
  },
};

/** A fault outlasts a long timer, and then the timers that its expiry starts. */
export const longFaults: Range = {
  name: "longFaults",
  applies: ({ plan }) => plan.longFaults !== undefined,

  *propose({ seed, ownRun: { watched, slowStart, events } }) {
    if (!allowsLongFaults(seed.plan, watched)) return [];

    const longRuns = new LongRuns(seed, watched, events, slowStart);
    const timers: ProtocolTimer[] = [];
    let longRun = longRuns.first();
    for (let count = 0; longRun !== undefined && count < MAX_CHAIN; count += 1) {
      const run = yield proposalOf(longRun, watched);
      if (run?.kind !== "pass" || run.watched === undefined) break;

      const started = longRuns.startedBy(longRun, run.watched);
      timers.push(...started);
      longRun = longRuns.after(longRun, started);
    }
    return [{ timers }];
  },
};
