/** The rows that are no handler's call: faults, lost messages, and the end of the run or of a stall's limit. */
import { groupBy } from "../../../data/group-by.ts";
import { endpointName } from "../../../explain/names.ts";
import type { RowLine, Step, StoryRow } from "../../../explain/steps/index.ts";
import { ROW_ROOM } from "../../../explain/steps/rows.ts";
import { listOf } from "../../../explain/value.ts";
import { shorten } from "../../../text/shorten.ts";
import { formatInstant } from "../../../text/times.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { Call } from "../handlers/calls.ts";
import { isWithoutFault, kindOf } from "../handlers/losses.ts";
import { addTo } from "../handlers/slice.ts";
import type { Stall } from "../handlers/stall.ts";
import { timersOf } from "../handlers/stuck.ts";
import type { Wording } from "../handlers/words.ts";
import { isDivergence, type Findings } from "./focus.ts";

/** A shrunk run needs each of its faults. Of a longer list, the last few stay and the others share one row. */
const MOST_FAULTS = 10;
const FEW_FAULTS = 3;
const MOST_TIMER_LINES = 2;

/** `calls` are those that have rows. Diverged replicas also get a row for each update that a fault dropped. */
export function faultRows(faults: readonly Step[], calls: readonly Call[], findings: Findings, wording: Wording) {
  const hasDiverged = isDivergence(findings.failure);
  const isShownUpdate = ({ id }: TraceEvent): boolean =>
    hasDiverged && wording.slice.callsBehind(id).some((call) => call.hook === "onRequest" && calls.includes(call));
  const drops = wording.messages.drops.filter((drop) => isWithoutFault(drop) || isShownUpdate(drop));
  const rows = [...faults.map((fault) => faultRow(fault, wording)), ...lossRows(drops, wording)];

  // What the faults dropped never displaces a fault.
  // If the failure is that something happened, a loss matters only if its sender's call does.
  const otherLosses = findings.losses
    .filter((lost) => !drops.some((drop) => kindOf(drop) === kindOf(lost.drops[0]!)))
    .filter(({ sender }) => findings.failure.isAtEnd || calls.includes(sender));
  const otherRows = lossRows(
    otherLosses.flatMap((lost) => lost.drops),
    wording,
  );
  rows.push(...otherRows.slice(0, Math.max(0, MOST_FAULTS - rows.length)));
  rows.sort((a, b) => a.event - b.event);
  if (rows.length <= MOST_FAULTS) return rows;

  const lastCall = calls.at(-1)?.event ?? Infinity;
  const kept = rows.filter(({ event }) => event < lastCall).slice(-FEW_FAULTS);
  const others = rows.filter((row) => !kept.includes(row));
  const text = `other faults, until ${formatInstant(others.at(-1)!.timeNs)}; the steps of \`explain\` list them`;
  return [{ ...others[0]!, kind: "fault" as const, text, lines: [] }, ...kept];
}

/** A correct node also loses what it persisted, if it crashes before the sync completes. */
function faultRow({ event, timeNs, kind, text }: Step, { events, messages }: Wording): StoryRow {
  const start = events.at(event)!;
  const lines = messages.interruptedSyncs
    .filter(({ crash }) => crash.id === event || (start.kind === "fault" && crash.fault === start.fault))
    .map(({ crash, sinceNs }) => ({
      nodes: [endpointName(crash.node, events.trace.header)],
      text: `the crash interrupts the sync that it began at ${formatInstant(sinceNs, [crash.time])}`,
    }));
  return { event, timeNs, kind, text, lines, steps: [] };
}

/** A row for each sender and type of message. */
function lossRows(drops: readonly TraceEvent[], { events }: Wording): StoryRow[] {
  const nameOf = (endpoint: number): string => endpointName(endpoint, events.trace.header);
  const groups = new Map<string, TraceEvent[]>();
  for (const drop of drops) addTo(groups, kindOf(drop), drop);

  return [...groups.values()].map((group) => {
    const { id: event, time: timeNs, peer: sender, name } = group[0]!;
    const receivers = [...new Set(group.map(({ node }) => nameOf(node)))].sort();
    const last = formatInstant(group.at(-1)!.time);
    // Losses at one instant would otherwise read as a single one.
    const repeats = group.length > receivers.length ? ` ${group.length} times` : "";
    const extent = last === formatInstant(timeNs) ? repeats : `, until ${last}`;
    const text = `${nameOf(sender)}'s ${name} to ${listOf(receivers)} is lost${extent}`;
    return { event, timeNs, kind: "fault", text, lines: [], steps: [] };
  });
}

/** What the nodes sent during a stall shows what they never tried. Clients' requests and their replies are left out. */
export function stallRow({ firstEvent, lastEvent }: Stall, { events }: Wording): StoryRow {
  const nodeCount = events.trace.header.nodes.length;
  const types = new Set<string>();
  for (let id = firstEvent; id <= lastEvent; id += 1) {
    const { kind, name, node, peer } = events.at(id)!;
    if (kind === "send" && node < nodeCount && peer < nodeCount) types.add(name);
  }

  const since = formatInstant(events.at(firstEvent)!.time);
  const sent = types.size === 0 ? "sent each other nothing" : `sent only ${listOf([...types])}`;
  const text = `since ${since}, the nodes ${sent}`;
  return { event: lastEvent, timeNs: events.at(lastEvent)!.time, kind: "harm", text, lines: [], steps: [] };
}

/** The timers that could still have ended the wait. Stuck nodes with the same ones share a line. */
export function pendingTimerLines({ failure, stuck }: Findings): RowLine[] {
  const byTimers = groupBy(stuck, (node) => listOf(timersOf(failure, node).pending));
  return [...byTimers].slice(0, MOST_TIMER_LINES).map(([timers, nodes]) => ({
    nodes,
    text: shorten(`pending timers: ${timers}`, ROW_ROOM - nodes.join(", ").length),
  }));
}

/** What the nodes still sent after the event `last` shows whether they were trying to recover. */
export function endingRow(last: number, { events }: Wording): StoryRow {
  const sinceNs = events.at(last)!.time;
  const types = new Set<string>();
  for (let id = last; id < events.count; id += 1) {
    const { kind, name, time } = events.at(id)!;
    if (kind === "send" && time > sinceNs) types.add(name);
  }

  const { id: event, time: timeNs } = events.at(events.count - 1)!;
  const since = formatInstant(sinceNs);
  const sent = types.size === 0 ? `nothing was sent after ${since}` : `sent after ${since}: ${listOf([...types])}`;
  return { event, timeNs, kind: "harm", text: `the run ends; ${sent}`, lines: [], steps: [] };
}
