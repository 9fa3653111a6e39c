/**
 * Finds unchecked harm: something bad that happened in a run, and that no expectation covers. A scenario that expects
 * only `linearizable` passes even if its cluster was down throughout, so the report says so beside the pass. It never
 * changes the verdict.
 *
 * Each rule returns a list of `{ name, text }`, where `name` is usually the expectation that would have covered the
 * harm. This file orders the rules, and has those for data and for a protocol's own metrics. The others are in harm/.
 */
import { formatMeasured } from "../../metrics/index.ts";
import { kindOf } from "../../metrics/kinds/kind.ts";
import type { UncheckedHarm } from "../../result/result.ts";
import { byCount, countOf } from "../../text/units.ts";
import { downtime, refusals } from "./harm/clients.ts";
import { coversAllEvents, expects, type EndState } from "./harm/end-state.ts";
import { replicationAnomalies } from "./harm/replicas.ts";
import { backlogs, badEndings } from "./harm/work.ts";
import { hasMissedAllFaults } from "./unfired.ts";

export { expects, type EndState };

/** The most serious first. `subject` has the rules for the system under test: `harmToProtocol`, or those of services. */
export function uncheckedHarm(run: EndState, subject: { harm(run: EndState): UncheckedHarm[] }): UncheckedHarm[] {
  return [...lostWrites(run), ...subject.harm(run), ...noEffectiveFault(run)];
}

export function harmToProtocol(run: EndState): UncheckedHarm[] {
  // A scenario that expects a problem has shown already that the system stalls or misbehaves. Only damage is news there.
  const expectsProblem = run.expectations.some(({ harm }) => harm === true);

  const harms: UncheckedHarm[] = [];
  if (!expectsProblem) harms.push(...lostDisks(run));
  for (const balance of run.work.balances) harms.push(...badEndings(balance, run));
  if (!expectsProblem && !run.ending.isCutShort) {
    harms.push(...backlogs(run), ...downtime(run), ...refusals(run), ...replicationAnomalies(run));
  }
  harms.push(...harmfulEvents(run));
  return harms;
}

export function lostWrites(run: Pick<EndState, "facts" | "expectations">): UncheckedHarm[] {
  const lost = run.facts.metrics["writes.lost"] ?? 0;
  const isHarm = lost > 0 && !expects(run, "writes.lost");
  if (!isHarm) return [];
  return [{ name: "writes.lost", text: `${countOf(lost, "acknowledged write")} ${byCount(lost, "was", "were")} lost` }];
}

/** For the data types whose lost writes cannot be counted. */
function lostDisks({ wipes, facts, work }: EndState): UncheckedHarm[] {
  const countsLosses = typeof facts.metrics["writes.lost"] === "number" || work.balances.length > 0;
  const wereAllWiped = wipes.some(({ isTotal }) => isTotal);
  return wereAllWiped && !countsLosses ? [{ name: "writes.lost", text: "all nodes lost their disks at once" }] : [];
}

function noEffectiveFault({ faults, scenario, ending }: EndState): UncheckedHarm[] {
  const isUntested = !ending.isCutShort && hasMissedAllFaults(faults, scenario);
  return isUntested ? [{ name: "faults", text: "no fault affected any node" }] : [];
}

/** The metrics that the protocol itself declares as harm. For a failure detector, that is its false alarms. */
function harmfulEvents(run: EndState): UncheckedHarm[] {
  const { metrics = {} } = run.scenario.protocol;
  const valueOf = (name: string): number => run.facts.metrics[name] ?? 0;

  const harms: UncheckedHarm[] = [];
  for (const [family, metric] of Object.entries(metrics)) {
    if (metric.detects !== undefined) {
      const name = `${family}.falseAlarms`;
      const isDeclaredHarm = metric.harm === true || metric.harm === "values";
      if (isDeclaredHarm && valueOf(name) > 0 && !expects(run, name)) {
        harms.push({ name, text: `\`${family}\` raised ${countOf(valueOf(name), "false alarm")}` });
      }
    } else if (metric.harm === true) {
      const name = `${family}.${kindOf(metric) === "gauge" ? "last" : "count"}`;
      const isCovered = endsWork(metric.event, run) || coversAllEvents(family, run);
      if (valueOf(name) > 0 && !isCovered) {
        harms.push({ name, text: `${name} was ${formatMeasured(name, valueOf(name))}` });
      }
    }
  }
  return harms;
}

/** An event that ends work is reported with that work, where a later redrive takes it back. */
function endsWork(event: string, { scenario }: EndState): boolean {
  const { work = {} } = scenario.protocol;
  return Object.values(work).some(({ failed, lost }) => Object.hasOwn({ ...failed, ...lost }, event));
}
