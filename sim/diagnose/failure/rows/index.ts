/**
 * Summarizes a failure in a few rows. A row is one handler's call on one line (`words.ts`), or a fault (`faults.ts`).
 *
 * `focus.ts` finds the calls that decided the check, and `search.ts` orders all others by their distance from the
 * failure. The former always have a row, and the room that is left goes to the nearest of the latter.
 */
import type { Step, StoryRow } from "../../../explain/steps/index.ts";
import { ROW_ROOM } from "../../../explain/steps/rows.ts";
import { isRestart, type Call } from "../handlers/calls.ts";
import type { StoryWording } from "../handlers/words.ts";
import { endingRow, faultRows, pendingTimerLines, stallRow } from "./faults.ts";
import { focusOf, isDivergence, type Findings, type Focus } from "./focus.ts";
import { inputLines } from "./inputs.ts";
import { nearestFirst } from "./search.ts";
import { lineOf, type CallLine } from "./words.ts";

/** The most rows of calls, unless more decided the check. */
const MOST_ROWS = 12;
/** The lines that describe a suspect take the place of as many rows. */
const SUSPECT_LINES = 3;
/** Wording a row repeats its call, so a run that has not been shrunk gets only so many tries. */
const MOST_TRIED = 60;
/** One handler has at most so many rows, unless more of its calls decided the check. */
const MOST_ALIKE = 4;
/** Without a suspect, the rows' inputs take at most so many lines. */
const MOST_INPUT_LINES = 7;

type LineOfCall = (call: Call) => CallLine;

/** `faults` has the faults other than lost messages, and `steps` the whole explanation, with the failure last. */
export function rowsOf(findings: Findings, faults: readonly Step[], steps: readonly Step[], wording: StoryWording) {
  const { failure, stall } = findings;
  const focus = focusOf(findings);
  const lines = new Map<Call, CallLine>();
  const line: LineOfCall = (call) => {
    if (!lines.has(call)) lines.set(call, lineOf(call, findings, focus, wording));
    return lines.get(call)!;
  };

  const nearest = chooseCalls(nearestFirst(findings, focus, wording.messages), findings, focus, line);
  const rows = faultRows(faults, inOrder(nearest), findings, wording);
  const losses = findings.losses.filter(({ drops }) => drops.some(({ id }) => rows.some(({ event }) => event === id)));
  const calls = inOrder(new Set([...nearest, ...losses.map(({ sender }) => sender)]));

  const inputs = inputsOf(nearest, findings, line);
  const rowOfStep = new Map<number | undefined, StoryRow>();
  for (const group of grouped(calls, line, inputs)) {
    const isViolating = group.some((call) => call === focus.violating);
    const usual = callRow(group, line(group[0]!), inputs.get(group[0]!) ?? [], findings);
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

const inOrder = (calls: Iterable<Call>): Call[] => [...calls].sort((a, b) => a.index - b.index);

/** The calls that get a row. Like the `candidates`, they are in order of distance. */
function chooseCalls(candidates: ReadonlySet<Call>, findings: Findings, focus: Focus, line: LineOfCall): Call[] {
  const { suspect, origins, ignored, attempts } = findings;
  const essential = new Set([...focus.central, ...origins.map(({ call }) => call), ...ignored, ...attempts]);
  const mostRows = suspect ? MOST_ROWS - SUSPECT_LINES : MOST_ROWS;
  const rowsFor = (calls: Iterable<Call>): number => grouped(inOrder(calls), line).length;

  const kept = new Set(essential);
  for (const call of [...candidates].slice(0, MOST_TRIED)) {
    const isBoot = call.hook === "onStart" && !isRestart(call);
    const isCommon = [...kept].filter(({ name }) => name === call.name).length >= MOST_ALIKE;
    if (isBoot || isCommon || isShownByRound(call, findings)) continue;
    if (line(call).isIdle && !sendsToShown(call, findings, focus, kept)) continue;
    if (rowsFor([...kept, call]) <= Math.max(mostRows, rowsFor(kept))) kept.add(call);
  }
  return [...candidates].filter((call) => kept.has(call));
}

/** A field that changes in each round of a stall, such as a counter, is shown by that round. */
function isShownByRound({ writes }: Call, { stall, turns }: Findings): boolean {
  const changingFields = turns.flatMap((turn) => turn.writes.map(({ field }) => field));
  return stall !== undefined && writes.every(({ field }) => changingFields.includes(field));
}

/**
 * A call that only responds says little, unless its message decided the check, or changed the state in a call that has a
 * row. A timer that only sends matters only to a divergence, which comes from what replicas exchange.
 */
function sendsToShown(call: Call, { failure, slice }: Findings, { central }: Focus, shown: ReadonlySet<Call>): boolean {
  const isSentTo = (receiver: Call): boolean => slice.originOf(receiver)?.call === call;
  const reachesCentral = [...central].some(isSentTo);
  if (call.hook === "onTimer") return reachesCentral && isDivergence(failure);

  const reachesChange = [...shown].some((receiver) => receiver.writes.length > 0 && isSentTo(receiver));
  return call.hook === "onMessage" && (reachesCentral || reachesChange);
}

/**
 * The lines below each row. The suspect has them, or else the nearest call and the next ones in the user's own code. A
 * missing check shows in an input.
 */
function inputsOf(nearest: readonly Call[], findings: Findings, line: LineOfCall): Map<Call, string[]> {
  const { suspect } = findings;
  const others = nearest.slice(1).filter((call) => line(call).place !== undefined && !readsOnlyWhatItSets(call));
  const calls = suspect ? [suspect.call] : [...nearest.slice(0, 1), ...others];

  const inputs = new Map<Call, string[]>();
  let linesLeft = MOST_INPUT_LINES;
  for (const call of calls) {
    const lines = inputLines(call, line(call), findings, ROW_ROOM);
    if (lines.length > linesLeft) break;
    if (lines.length > 0) inputs.set(call, lines);
    linesLeft -= lines.length;
  }
  return inputs;
}

/** Whether a timer only advances its own fields, such as a counter. Its row then says all. */
const readsOnlyWhatItSets = ({ hook, reads, writes }: Call): boolean =>
  hook === "onTimer" && [...reads].every((read) => writes.some(({ field }) => field === read));

/** Nodes that get the same message one after another, and change alike, share a row. The calls in `apart` do not. */
function grouped(calls: readonly Call[], line: LineOfCall, apart?: ReadonlyMap<Call, unknown>): Call[][] {
  const mayJoin = (call: Call, group: readonly Call[]): boolean => {
    const first = group[0]!;
    const { input, outcome, place = "" } = line(call);
    const isAlike = call.hook === "onMessage" && line(first).input === input && line(first).outcome === outcome;
    if (!isAlike || apart?.has(call) || apart?.has(first) || group.some(({ node }) => node === call.node)) return false;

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

function callRow(group: readonly Call[], line: CallLine, inputs: readonly string[], findings: Findings): StoryRow {
  const { input, outcome, place } = line;
  const first = group[0]!;
  const nodes = group.map(({ node }) => node).sort();
  return {
    event: first.event,
    timeNs: findings.failure.events.at(first.event)!.time,
    kind: "event",
    text: nodes.join(", ") + (nodes.length > 1 ? line.pluralInput : input),
    lines: [{ nodes, text: outcome, ...(place && { place }) }, ...inputs.map((text) => ({ nodes: [], text }))],
    steps: [],
  };
}
