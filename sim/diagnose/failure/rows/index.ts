/**
 * Summarizes a failure in a few rows. A row is one handler's call on one line (`words.ts`), or a fault (`faults.ts`).
 *
 * `focus.ts` finds the calls and changes that matter. This file ranks the calls, and keeps the best that fit on a
 * screen. The calls that decided the check always stay, and so do those that move a checked field backwards, one
 * round of a stall, and the sender of each lost message that has a row. The room that is left goes to the writers of
 * the values that the failure depends on, the nearest first (`writers.ts`).
 */
import type { Step, StoryRow } from "../../../explain/steps/index.ts";
import { ROW_ROOM } from "../../../explain/steps/rows.ts";
import { isLost, isRestart, type Call } from "../handlers/calls.ts";
import type { StoryWording } from "../handlers/words.ts";
import type { Write } from "../handlers/writes.ts";
import { isDurable } from "./changes.ts";
import { endingRow, faultRows, pendingTimerLines, stallRow } from "./faults.ts";
import { focusOf, isDivergence, type Findings, type Focus } from "./focus.ts";
import { inputLines } from "./inputs.ts";
import { movesBackwards } from "./values.ts";
import { lineOf, type CallLine } from "./words.ts";

/** By rank, the best first: a call gets its row if there are then at most so many. */
const ROOM = { deciding: Infinity, checkedBackwards: Infinity, backwards: 16, context: 14, writer: 12, other: 9 };
/** A suspect answers what further rows could only hint at. */
const ROOM_WITH_SUSPECT = { ...ROOM, backwards: 12, context: 11, writer: 9, other: 6 };
type Rank = keyof typeof ROOM;

/** Wording a row repeats its call, so a run that has not been shrunk gets only so many tries. */
const MOST_TRIED = 60;
/** Of one handler's calls of a low rank, so many are tried. */
const MOST_ALIKE = 4;
/** Without a suspect, at most so many rows show their inputs. */
const MOST_WITH_INPUTS = 4;

type LineOfCall = (call: Call) => CallLine;

/** `faults` has the faults other than lost messages, and `steps` the whole explanation, with the failure last. */
export function rowsOf(findings: Findings, faults: readonly Step[], steps: readonly Step[], wording: StoryWording) {
  const { failure, stall } = findings;
  const focus = focusOf(findings, wording.messages);
  const lines = new Map<Call, CallLine>();
  const line: LineOfCall = (call) => {
    if (!lines.has(call)) lines.set(call, lineOf(call, findings, focus, wording));
    return lines.get(call)!;
  };

  const ranked = chooseCalls(findings, focus, line);
  const rows = faultRows(faults, ranked, findings, wording);
  const losses = findings.losses.filter(({ drops }) => drops.some(({ id }) => rows.some(({ event }) => event === id)));
  const calls = [...new Set([...ranked, ...losses.map(({ sender }) => sender)])].sort((a, b) => a.index - b.index);

  const withInputs = callsWithInputs(calls, findings, focus, line);
  const rowOfStep = new Map<number | undefined, StoryRow>();
  for (const group of grouped(calls, line, withInputs)) {
    const isViolating = group.some((call) => call === focus.violating);
    const usual = callRow(group, line(group[0]!), withInputs.has(group[0]!), findings);
    const row = isViolating ? { ...usual, isViolating } : usual;
    for (const call of group) rowOfStep.set(wording.positions.get(call), row);
    rows.push(row);
  }

  if (stall !== undefined) {
    rows.push({ ...stallRow(stall, wording), lines: pendingTimerLines(findings) });
  } else if (failure.isAtEnd) {
    const lastChange = failure.calls.findLast(({ writes }) => writes.some((write) => focus.checked.has(write)));
    const lastEvent = Math.max(lastChange?.event ?? 0, ...faults.map(({ event }) => event));
    rows.push({ ...endingRow(lastEvent, wording), lines: pendingTimerLines(findings) });
  }
  rows.sort((a, b) => a.event - b.event);

  // A step belongs to the row of its call, or else to the last row before it.
  const owners = steps.map(
    (step, position) => rowOfStep.get(position) ?? rows.findLast(({ event }) => event <= step.event) ?? rows[0],
  );
  return rows.map((row): StoryRow => ({ ...row, steps: [...steps.keys()].filter((step) => owners[step] === row) }));
}

/** In order of time. */
function chooseCalls(findings: Findings, focus: Focus, line: LineOfCall): Call[] {
  const rooms = findings.suspect ? ROOM_WITH_SUSPECT : ROOM;
  const triesByHandler = new Map<string, number>();
  let triesLeft = MOST_TRIED;
  let kept: Call[] = [];

  for (const { call, rank } of rankedCalls(findings, focus)) {
    const isMinor = rank === "writer" || rank === "other";
    if (isMinor && (triesByHandler.get(call.name) ?? 0) >= MOST_ALIKE) continue;
    if (triesLeft === 0) break;
    triesLeft -= 1;
    if (isMinor && line(call).isIdle && !sendsToCentral(call, findings, focus)) continue;
    triesByHandler.set(call.name, (triesByHandler.get(call.name) ?? 0) + 1);

    const withCall = [...kept, call].sort((a, b) => a.index - b.index);
    if (grouped(withCall, line).length <= Math.max(rooms[rank], grouped(kept, line).length)) kept = withCall;
  }
  return kept;
}

/** A call that only responds says little, unless its message decided the check. A row names the timer that sent one. */
function sendsToCentral(call: Call, { slice }: Findings, { central }: Focus): boolean {
  return call.hook === "onMessage" && [...central].some((receiver) => slice.originOf(receiver)?.call === call);
}

/** The best first. Among equals, the nearest writer is best, and then the earliest for a divergence, or else the latest. */
function rankedCalls(findings: Findings, focus: Focus): { call: Call; rank: Rank }[] {
  const { failure, stall, ignored } = findings;
  const keyCalls = [...focus.central, ...ignored, ...(stall === undefined ? focus.ofClients : [])];
  const lastKeyCall = Math.max(-1, ...keyCalls.map(({ index }) => index));
  const reachesEnd = failure.isAtEnd && stall === undefined;
  const calls = new Set([...focus.writers, ...(isDivergence(failure) ? failure.calls : failure.calls.toReversed())]);

  const order = Object.keys(ROOM);
  return [...calls]
    .filter(({ index }) => reachesEnd || index <= lastKeyCall)
    .flatMap((call) => {
      const rank = rankOf(call, findings, focus);
      return rank === undefined ? [] : { call, rank };
    })
    .sort((a, b) => order.indexOf(a.rank) - order.indexOf(b.rank));
}

function rankOf(call: Call, findings: Findings, focus: Focus): Rank | undefined {
  const { failure, slice, start, suspect, ignored, stall, turns } = findings;
  const { hook, writes } = call;
  const isNeeded = slice.needs.has(call);
  if (focus.central.has(call) || ignored.includes(call)) return "deciding";

  // A check of the history reads no state, so its fields are only those that store the clients' values. Those have no
  // order: concurrent writes of 11 and 10 may well end with 10. So only the loss of a counterexample's value matters.
  const setbacks = writes.filter((write) => movesBackwards(call, write));
  if (setbacks.some((write) => focus.checked.has(write))) {
    const mayBeCause = failure.operations.length === 0 || isDivergence(failure) || setbacks.some(focus.removesUpdate);
    return (isNeeded && mayBeCause) || start.read.length > 0 ? "checkedBackwards" : "writer";
  }
  if (isNeeded && setbacks.some((write) => isDurable(findings, call, write))) return "backwards";

  if (focus.detailed.has(call) || focus.ofClients.has(call) || (isNeeded && isRestart(call))) return "context";
  if (hook === "onTimer" && suspect && slice.originOf(suspect.call)?.call === call) return "context";
  if (hook === "onStart" && !isRestart(call)) return undefined;

  // A field that changes in each round of a stall, such as a counter, is shown by that round.
  const changesInRound = ({ field }: Write): boolean =>
    turns.some((turn) => turn.writes.some((write) => write.field === field));
  if (stall !== undefined && writes.every(changesInRound)) return undefined;

  if (focus.writers.has(call) || isNeeded) return "writer";
  return writes.some((write) => focus.checked.has(write)) ? "other" : undefined;
}

/**
 * The suspect, or else the last call that decided the check. In a user's own code the bug may just as well be in the
 * call that sent its message, or in one that took something back. An ignored input shows its reason there.
 */
function callsWithInputs(calls: readonly Call[], findings: Findings, focus: Focus, line: LineOfCall): Set<Call> {
  if (findings.suspect) return new Set([findings.suspect.call]);

  const central = calls.filter((call) => focus.central.has(call));
  const deciding = (focus.refusals.length > 0 ? focus.refusals : central).slice(-1);
  const doubtful = calls.filter((call) => {
    const matters = (write: Write): boolean => focus.shown.has(write) || isDurable(findings, call, write);
    // What a crash took is no decision of a handler, unlike what `onStart` then takes back.
    const takesBack = (write: Write): boolean => movesBackwards(call, write) && !isLost(write, call) && matters(write);
    return call.writes.some(takesBack);
  });
  const nearFailure = calls.filter((call) => focus.detailed.has(call)).reverse();
  const inUserCode = [...doubtful.slice(0, 1), ...nearFailure].filter((call) => line(call).place !== undefined);
  return new Set([...new Set([...deciding, ...findings.ignored, ...inUserCode])].slice(0, MOST_WITH_INPUTS));
}

/** Nodes that get the same message one after another, and change alike, share a row. The calls in `apart` do not. */
function grouped(calls: readonly Call[], line: LineOfCall, apart: ReadonlySet<Call> = new Set()): Call[][] {
  const mayJoin = (call: Call, group: readonly Call[]): boolean => {
    const first = group[0]!;
    const { input, outcome, place = "" } = line(call);
    const isAlike = call.hook === "onMessage" && line(first).input === input && line(first).outcome === outcome;
    if (!isAlike || apart.has(call) || apart.has(first) || group.some(({ node }) => node === call.node)) return false;

    const nodes = [...group, call].map(({ node }) => node).join(", ");
    return `${nodes}${input}${outcome}  ${place}`.length <= ROW_ROOM;
  };

  const groups: Call[][] = [];
  for (const call of calls) {
    const last = groups.at(-1);
    if (last !== undefined && mayJoin(call, last)) last.push(call);
    else groups.push([call]);
  }
  return groups;
}

function callRow(group: readonly Call[], line: CallLine, hasInputs: boolean, findings: Findings): StoryRow {
  const { input, outcome, place } = line;
  const first = group[0]!;
  const nodes = group.map(({ node }) => node).sort();
  const inputs = hasInputs ? inputLines(first, line, findings, ROW_ROOM) : [];
  return {
    event: first.event,
    timeNs: findings.failure.events.at(first.event)!.time,
    kind: "event",
    text: nodes.join(", ") + (nodes.length > 1 ? line.pluralInput : input),
    lines: [{ nodes, text: outcome, ...(place && { place }) }, ...inputs.map((text) => ({ nodes: [], text }))],
    steps: [],
  };
}
