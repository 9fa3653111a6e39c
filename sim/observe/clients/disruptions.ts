/**
 * Lists the disruptions for the report's timeline. A disruption is one line about what clients or consumers saw in a
 * period, such as operations that failed, stale reads, lost writes, or messages that were processed late. There are
 * three sources:
 *
 *     operations     metrics/disruptions/find.ts finds them, and disruptions/explain.ts adds the reasons
 *     lost writes    `lostWriteDisruptions`, below
 *     late work      disruptions/late-work.ts
 *
 * A store has only the first two, without reasons and control runs (see observe/facts/basis.ts).
 */
import { countBelow } from "../../data/count-below.ts";
import { groupBy } from "../../data/group-by.ts";
import { CausalTrace } from "../../explain/causes/trace.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { Disrupted } from "../../metrics/disruptions/disruption.ts";
import { findDisruptions, repliesOf } from "../../metrics/disruptions/find.ts";
import { floorsFor, totalOf } from "../../metrics/outages/outage.ts";
import type { RunResult } from "../../result/result.ts";
import { withControls } from "./controls.ts";
import { explainDisruption, withOutcomes } from "./disruptions/explain.ts";
import { lateWorkDisruptions } from "./disruptions/late-work.ts";
import { hasFacts, hasOnlyHistory } from "../facts/basis.ts";
import { headerOf } from "../../run/header.ts";
import type { Run } from "../../run/run.ts";
import { TOLERATED_SHARE } from "../warnings/harm/clients.ts";
import { observeHistory } from "../checks/history.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

/** What the facts need besides the result: each disruption's operations, and the rerun without faults, if one was made. */
interface DisruptionObserver extends Observer {
  findings(): { readonly found: readonly Disrupted[]; readonly healthy: Run | undefined };
}

export function observeDisruptions(run: Run): DisruptionObserver | undefined {
  if (!hasFacts(run)) return undefined;

  const trace = hasOnlyHistory(run.scenario) ? undefined : new CausalTrace(headerOf(run.scenario));
  let found: Disrupted[] = [];
  let healthy: Run | undefined;
  return {
    sinks: trace === undefined ? [] : [trace],
    findings: () => ({ found, healthy }),
    report() {
      found = collectDisruptions(run, trace);
      const { understatesStaleness } = run.observer(observeMetrics).fold.clients;
      const disruptions = found.map(({ disruption }) => disruption);
      return { disruptions, ...(understatesStaleness && { understatesStaleness }) };
    },
    // `services/verdict` decides which harm qualifies a store's pass.
    remarks: (result) => (hasOnlyHistory(run.scenario) ? [] : uncheckedDelayRemarks(result, run)),
    // Control runs leave out faults, to find those that each disruption needs.
    explain(result) {
      if (hasOnlyHistory(run.scenario)) return result;

      const controlled = withControls(run, found);
      healthy = controlled.healthy;
      return { ...result, disruptions: controlled.disruptions };
    },
  };
}

/** In order of time. It leaves out those that ended during the warm-up, before any fault. A store has no `trace`. */
function collectDisruptions(run: Run, trace: CausalTrace | undefined): Disrupted[] {
  const { downtime, clients, warmupEndNs } = run.observer(observeMetrics).fold;
  const ofOperations = findDisruptions(downtime.fates, downtime.allOutages, clients.measuresStaleness);
  const explained = ofOperations.map((disrupted) =>
    trace === undefined ? withOutcomes(disrupted, run) : explainDisruption(disrupted, run, trace),
  );
  const lateWork = trace === undefined ? [] : lateWorkDisruptions(run);

  const reportedFromNs = Math.min(warmupEndNs, run.faults.firstNs);
  return [...explained, ...lostWriteDisruptions(run), ...lateWork]
    .filter(({ disruption }) => disruption.untilNs >= reportedFromNs)
    .sort((a, b) => a.disruption.fromNs - b.disruption.fromNs);
}

/** The lost writes that were acknowledged between the start of one fault and the next are listed together. */
function lostWriteDisruptions(run: Run): Disrupted[] {
  // A row is an operation's index in this log.
  const { log } = run.observer(observeMetrics).fold.clients;
  const ackEventOf = (row: number): number => log.endEvents[row]!;
  const lostRows = run.observer(observeHistory).lostWrites.flatMap((id) => log.rowOf(id) ?? []);
  lostRows.sort((a, b) => ackEventOf(a) - ackEventOf(b));

  const faultEvents = run.faults.effective.map(({ event }) => event);
  const byEarlierFaults = groupBy(lostRows, (row) => countBelow(faultEvents, ackEventOf(row)));

  const disruptions: Disrupted[] = [];
  for (const rows of byEarlierFaults.values()) {
    const responders = [...new Set(rows.map((row) => log.responders[row]!))];
    const hasUnknownResponder = responders.includes(-1);
    const nodes = hasUnknownResponder ? [] : responders.map((node) => run.world.nameOf(node));
    disruptions.push({ disruption: { type: "lost", count: rows.length, nodes, ...repliesOf(rows, log) }, rows: [] });
  }
  return disruptions;
}

/** The metrics that a long wait shows up in. */
const METRICS_OF_DELAY = /^(unavailable\.total|outages\.|operations\.unserved)/;

/** `availability` counts an operation that succeeds however late, so a limit on it does not cover a long wait. */
function uncheckedDelayRemarks({ verdict, expectations, outages = [] }: RunResult, run: Run): Remark[] {
  const checksAvailability = expectations.some(({ name }) => name === "availability");
  const hasOpenOutage = outages.some(({ isOpen }) => isOpen);
  if (verdict !== "pass" || !checksAvailability || hasOpenOutage) return [];

  const isCovered = expectations.some(({ name, harm }) => harm || METRICS_OF_DELAY.test(name));
  if (isCovered) return [];

  const { workload } = run.scenario.world;
  const downNs = totalOf(outages.filter(({ isOnlyDelay }) => isOnlyDelay));
  const workloadNs = run.runEnd.workloadEndNs - workload.from;
  const toleratedNs = Math.max(floorsFor(workload.timeout).partialNs, TOLERATED_SHARE * workloadNs);
  return downNs > toleratedNs ? [remark("harm.delays", "unavailable.total", { downNs, workloadNs })] : [];
}
