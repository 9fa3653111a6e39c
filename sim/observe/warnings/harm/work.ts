/**
 * Unchecked harm to a protocol's work: the items that it accepts and should complete, such as messages or jobs. A balance
 * counts the items of one kind by how they ended, or as still open.
 */
import { completedText, endingText, openText } from "../../../explain/work.ts";
import { endedAs, workMetric, type WorkBalance } from "../../../metrics/work/balance.ts";
import type { UncheckedHarm } from "../../../result/result.ts";
import { coversAllEvents, expects, HALF, type EndState } from "./end-state.ts";

/** More waiting items than this share of all are a backlog. */
const BACKLOG_SHARE = 0.05;

/** The items that ended without being completed. Cancellations count only if they are the majority. */
export function badEndings(balance: WorkBalance, run: EndState): UncheckedHarm[] {
  const isMostlyCanceled = endedAs(balance, "canceled") > HALF * balance.accepted;

  const harms: UncheckedHarm[] = [];
  for (const ending of balance.endings) {
    const { outcome, event, count } = ending;
    if (outcome === "canceled" && !isMostlyCanceled) continue;

    const metric = workMetric(balance.name, outcome);
    if (expects(run, metric) || coversEvent(event, run)) continue;

    const isReportedAsLostWrites =
      outcome === "lost" && count === run.facts.metrics["writes.lost"] && !expects(run, "writes.lost");
    if (!isReportedAsLostWrites) harms.push({ name: metric, text: endingText(ending, balance) });
  }
  return harms;
}

function coversEvent(event: string | undefined, run: EndState): boolean {
  const declared = Object.entries(run.scenario.protocol.metrics ?? {});
  return declared.some(([family, metric]) => metric.event === event && coversAllEvents(family, run));
}

/** The items that are still open at the end. */
export function backlogs(run: EndState): UncheckedHarm[] {
  const { balances, undone: undoneText } = run.work;
  const harms = balances.flatMap((balance) => backlogOf(balance, run) ?? []);

  // The general sentence on unfinished work is used only if the balances do not account for it.
  const isAccountedFor = harms.length > 0 || balances.some(({ overdue, completed }) => overdue > 0 || completed === 0);
  return isAccountedFor || undoneText === undefined ? harms : [{ name: "work", text: undoneText }];
}

function backlogOf(balance: WorkBalance, run: EndState): UncheckedHarm | undefined {
  const { name, accepted, completed, endings, overdue, waiting, open } = balance;
  const openMetric = workMetric(name, "open");
  if (expects(run, openMetric)) return undefined;

  if (overdue > 0) {
    const overdueMetric = workMetric(name, "overdue");
    if (expects(run, overdueMetric)) return undefined;
    return { name: overdueMetric, text: openText(overdue, "overdue", balance) };
  }

  const hasNothingEnded = completed + endings.length === 0;
  if (hasNothingEnded) return { name: workMetric(name, "completed"), text: completedText(balance) };

  const isBacklog = waiting > Math.max(1, BACKLOG_SHARE * accepted);
  return isBacklog ? { name: openMetric, text: openText(open, "still open", balance) } : undefined;
}
