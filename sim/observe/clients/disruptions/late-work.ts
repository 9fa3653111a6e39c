/**
 * Finds the work that a fault delayed, such as messages that consumers processed late. An item is late if it took longer
 * than `limitNs`, from its acceptance (`sinceNs`) to its completion (`doneNs`).
 *
 * Each item is listed after the last fault that began before it was late. An item that was late before any fault joins
 * the first one's line, if it waited on. It starts no line, since it shows no harm by itself.
 */
import { groupBy } from "../../../data/group-by.ts";
import type { Disrupted } from "../../../metrics/disruptions/disruption.ts";
import type { FaultSpan } from "../../../record/faults.ts";
import { observeWork } from "../../checks/work.ts";
import type { Run } from "../../../run/run.ts";
import { isIdle } from "./idle-fault.ts";

/** The late items of one kind of work. `promptNs` is when the last item that was not late was accepted. */
type LateWork = ReturnType<ReturnType<typeof observeWork>["sinks"][number]["late"]>;
type LateItem = LateWork["items"][number];

export function lateWorkDisruptions(run: Run): Disrupted[] {
  const faults = run.faults.effective.filter((fault) => !isIdle(fault, run));
  return run.observer(observeWork).sinks.flatMap((watch) => disruptionsByFault(watch.late(), faults));
}

function disruptionsByFault(work: LateWork, faults: readonly FaultSpan[]): Disrupted[] {
  const { items, limitNs, promptNs } = work;
  const itemsByFault = groupBy(items, ({ sinceNs }) => faults.findLast(({ fromNs }) => fromNs <= sinceNs + limitNs));
  const lateBeforeAnyFault = itemsByFault.get(undefined) ?? [];

  const disruptions: Disrupted[] = [];
  for (const [fault, itemsOfFault] of itemsByFault) {
    if (fault === undefined) continue;
    const hasWaitedOn = ({ doneNs }: LateItem): boolean => doneNs - fault.fromNs > limitNs;
    if (!itemsOfFault.some(hasWaitedOn)) continue;

    const isFirstFault = fault.fromNs === faults[0]!.fromNs;
    const candidates = isFirstFault ? [...lateBeforeAnyFault, ...itemsOfFault] : itemsOfFault;
    const delayed = candidates.filter(hasWaitedOn).sort((a, b) => a.sinceNs - b.sinceNs);

    // A backlog that never drains may grow without any fault. The balance of the work shows it.
    const hasDrained = promptNs >= delayed.at(-1)!.sinceNs;
    const hasFaultEnded = fault.untilNs < Infinity;
    if (hasDrained || !hasFaultEnded) disruptions.push(summarize(delayed, fault, work));
  }
  return disruptions;
}

/** `delayed` is in the order of acceptance. */
function summarize(delayed: readonly LateItem[], fault: FaultSpan, { noun, verb }: LateWork): Disrupted {
  let count = 0;
  let slowestNs = 0;
  for (const item of delayed) {
    count += item.count;
    slowestNs = Math.max(slowestNs, item.doneNs - item.sinceNs);
  }

  const fromNs = Math.max(fault.fromNs, delayed[0]!.sinceNs);
  const untilNs = Math.max(fromNs, delayed.at(-1)!.sinceNs);
  return { disruption: { type: "work", noun, verb, count, slowestNs, fromNs, untilNs, event: fault.event }, rows: [] };
}
