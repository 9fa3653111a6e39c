/**
 * Summarizes a failure in a few rows. A row is one handler's call on one line (`words.ts`), or a fault (`faults.ts`).
 *
 * `focus.ts` finds the calls and changes that matter. This file ranks the calls, and keeps the best that fit on a
 * screen. The calls that decided the check always stay, and so do those that move a checked field backwards, one
 * round of a stall, and the sender of each lost message that has a row.
 */
import type { Step, StoryRow } from "../../../explain/steps/index.ts";
import { ROW_ROOM } from "../../../explain/steps/rows.ts";
import { isLost, isRestart, type Call } from "../handlers/calls.ts";
import type { StoryWording } from "../handlers/words.ts";
import type { Write } from "../handlers/writes.ts";
import { isDurable } from "./changes.ts";
import { endingRow, faultRows, stallRow } from "./faults.ts";
import { focusOf, isDivergence, type Findings, type Focus } from "./focus.ts";
import { inputLines } from "./inputs.ts";
import { hasLargeState, movesBackwards, onlyTracksRequest } from "./values.ts";
import { lineOf, type CallLine } from "./words.ts";

/** By rank, the best first: a call gets its row if there are then at most so many. */
const ROOM = { deciding: Infinity, checkedBackwards: Infinity, backwards: 16, cause: 14, needed: 12, other: 9 };
/** A suspect answers what further rows could only hint at. */
const ROOM_WITH_SUSPECT = { ...ROOM, backwards: 12, cause: 11, needed: 10, other: 6 };
type Rank = keyof typeof ROOM;

/** Wording a row repeats its call, so a run that has not been shrunk gets only so many tries. */
const MOST_TRIED = 40;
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
    const row = callRow(group, line(group[0]!), withInputs.has(group[0]!), findings);
    for (const call of group) rowOfStep.set(wording.positions.get(call), row);
    rows.push(row);
  }

  if (stall !== undefined) {
    rows.push(stallRow(stall, wording));
  } else if (failure.isAtEnd) {
    const lastChange = failure.calls.findLast(({ writes }) => writes.some((write) => focus.checked.has(write)));
    rows.push(endingRow(Math.max(lastChange?.event ?? 0, ...faults.map(({ event }) => event)), wording));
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

  for (const { call, rank } of rankedCalls(findings, focus, line)) {
    const tries = (triesByHandler.get(call.name) ?? 0) + 1;
    triesByHandler.set(call.name, tries);
    const isMinor = rank === "needed" || rank === "other";
    if (isMinor && (tries > MOST_ALIKE || (line(call).isIdle && !staysBehind(call, findings, focus)))) continue;

    const withCall = [...kept, call].sort((a, b) => a.index - b.index);
    if (grouped(withCall, line).length <= Math.max(rooms[rank], grouped(kept, line).length)) kept = withCall;
    triesLeft -= 1;
    if (triesLeft === 0) break;
  }
  return kept;
}

/** The best first. Among equals, a divergence needs the earliest, and any other failure the latest. */
function rankedCalls(findings: Findings, focus: Focus, line: LineOfCall): { call: Call; rank: Rank }[] {
  const { failure, stall } = findings;
  const keyCalls = stall === undefined ? [...focus.central, ...focus.causes] : [...focus.central];
  const lastKeyCall = Math.max(-1, ...keyCalls.map(({ index }) => index));
  const reachesEnd = failure.isAtEnd && stall === undefined;
  const calls = failure.calls.filter(({ index }) => reachesEnd || index <= lastKeyCall);
  if (!isDivergence(failure)) calls.reverse();

  const order = Object.keys(ROOM);
  return calls
    .flatMap((call) => {
      const rank = rankOf(call, findings, focus, line);
      return rank === undefined ? [] : { call, rank };
    })
    .sort((a, b) => order.indexOf(a.rank) - order.indexOf(b.rank));
}

function rankOf(call: Call, findings: Findings, focus: Focus, line: LineOfCall): Rank | undefined {
  const { slice, start, suspect } = findings;
  const { hook, writes } = call;
  const isNeeded = slice.needs.has(call);
  if (focus.central.has(call)) return "deciding";

  // A check of the history reads no state, so its fields are only those that store the clients' values.
  const setbacks = writes.filter((write) => movesBackwards(call, write));
  if (setbacks.some((write) => focus.checked.has(write))) {
    return isNeeded || start.read.length > 0 ? "checkedBackwards" : "needed";
  }
  if (isNeeded && setbacks.some((write) => isDurable(findings, call, write))) return "backwards";

  if (focus.detailed.has(call)) return "cause";
  if (focus.causes.has(call) && !(hook === "onTimer" && line(call).isIdle)) return "cause";
  if (hook === "onTimer" && suspect && slice.originOf(suspect.call)?.call === call) return "cause";
  if (hook === "onStart" && !isRestart(call)) return undefined;
  if (staysBehind(call, findings, focus)) return "needed";

  if (writes.some((write) => focus.shown.has(write))) {
    if (!isNeeded) return "other";
    return hook === "onRequest" && writes.some((write) => focus.checked.has(write)) ? "cause" : "needed";
  }

  // A missing update leaves no dependence to follow, so a small state is shown whole.
  const changesSmallState = !call.isClient && !hasLargeState(call) && !writes.every(onlyTracksRequest);
  return isNeeded && changesSmallState ? "other" : undefined;
}

/** Whether a replica got the message about an update, and did not make that change. */
function staysBehind(call: Call, { failure, slice }: Findings, { checked }: Focus): boolean {
  const changesData = ({ writes }: Call): boolean => writes.some((write) => checked.has(write));
  if (!isDivergence(failure) || call.hook !== "onMessage" || call.isClient || changesData(call)) return false;

  const origin = slice.originOf(call)?.call;
  return origin !== undefined && origin.hook !== "onMessage" && changesData(origin);
}

/**
 * The suspect, or else the last call that decided the check. In a user's own code the bug may just as well be in the
 * call that sent its message, in one that took something back, or in one that ignored an update.
 */
function callsWithInputs(calls: readonly Call[], findings: Findings, focus: Focus, line: LineOfCall): Set<Call> {
  if (findings.suspect) return new Set([findings.suspect.call]);

  const central = calls.filter((call) => focus.central.has(call));
  const deciding = (focus.refusals.length > 0 ? focus.refusals : central).slice(-1);
  const doubtful = calls.filter((call) => {
    const matters = (write: Write): boolean => focus.shown.has(write) || isDurable(findings, call, write);
    // What a crash took is no decision of a handler, unlike what `onStart` then takes back.
    const takesBack = (write: Write): boolean => movesBackwards(call, write) && !isLost(write, call) && matters(write);
    return call.writes.some(takesBack) || staysBehind(call, findings, focus);
  });
  const nearFailure = calls.filter((call) => focus.detailed.has(call)).reverse();
  const inUserCode = [...doubtful.slice(0, 1), ...nearFailure].filter((call) => line(call).place !== undefined);
  return new Set([...new Set([...deciding, ...inUserCode])].slice(0, MOST_WITH_INPUTS));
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
