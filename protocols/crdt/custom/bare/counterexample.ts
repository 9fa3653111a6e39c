/**
 * Turns a failing sequence of moves (see sequence.ts) into two things.
 *
 * - Numbered steps for a reader, such as ` 3  n2 merges n1  → [1]`.
 * - A schedule that replays it in the simulator. An update becomes a client's request. A node whose state is merged
 *   later fires its gossip timer, which sends that state to the others, and the merge delivers one of those messages.
 */
import type { BareCounterexample } from "../../../../sim/protocol/search/bare-search.ts";
import { equal, type Settings } from "../../../../sim/protocol.ts";
import type { Definition } from "../definition.ts";
import { show, updateText } from "../words.ts";
import type { Performed } from "./execution.ts";
import { KEY, nodeName, sourcesOf, type Move } from "./sequence.ts";

export function counterexampleOf(type: Definition, performed: readonly Performed[]): BareCounterexample {
  const moves = performed.map(({ move }) => move);
  const nodes = Math.max(0, ...moves.map(({ node }) => node)) + 1;
  return { nodes, options: { stepwise: true }, schedule: scheduleOf(moves, nodes), steps: stepsOf(type, performed) };
}

/** A gossip message that has been sent and not delivered. It has the state after the move at the position `source`. */
interface Gossip {
  readonly from: number;
  readonly to: number;
  readonly source: number;
}

function scheduleOf(moves: readonly Move[], nodes: number): Settings[] {
  const sources = sourcesOf(moves);
  const inFlight: Gossip[] = [];
  const schedule: Settings[] = [];

  for (const [position, move] of moves.entries()) {
    const node = nodeName(move.node);
    if (move.kind === "restart") {
      schedule.push({ crash: node });
      continue;
    }

    if (move.kind === "update") {
      schedule.push(...requestSteps(move));
    } else {
      const source = sources[position]!;
      const isMergedAgain = moves.some(
        (other, later) => later > position && other.node === move.node && sources[later] === source,
      );
      schedule.push(...deliverySteps(inFlight, { from: move.from, to: move.node, source }, isMergedAgain));
    }

    const isMergedLater = sources.includes(position);
    if (isMergedLater) {
      for (let to = 0; to < nodes; to += 1) inFlight.push({ from: move.node, to, source: position });
      schedule.push({ timer: "gossip", node });
    }
  }
  return schedule;
}

/** Delivers the message, if it was sent. If it is needed again, a duplicate is delivered and it stays in flight. */
function deliverySteps(inFlight: Gossip[], { from, to, source }: Gossip, isNeededAgain: boolean): Settings[] {
  const onLink = inFlight.filter((message) => message.from === from && message.to === to);
  const index = onLink.findIndex((message) => message.source === source);
  if (index < 0) return [];

  const link = { from: nodeName(from), to: nodeName(to), ...(index > 0 && { nth: index + 1 }) };
  if (isNeededAgain) return [{ duplicate: "Whole", ...link, syncs: 1 }];
  inFlight.splice(inFlight.indexOf(onLink[index]!), 1);
  return [{ deliver: "Whole", ...link, syncs: 1 }];
}

function requestSteps({ node, f, value, picks }: Move & { readonly kind: "update" }): Settings[] {
  const client = `c${node + 1}`;
  const to = nodeName(node);
  return [
    { invoke: f, client, key: KEY, value, to },
    { deliver: f, from: client, to, ...(picks.some((pick) => pick > 0) && { picks }), syncs: 1 },
    { deliver: "reply", from: to, to: client },
  ];
}

/** One line for each move, in columns: number, node, action, and the value and state that result. */
function stepsOf(type: Definition, performed: readonly Performed[]): string[] {
  const actions = actionsOf(type, performed);
  const actionWidth = Math.max(...actions.map(({ length }) => length));
  const valueWidth = Math.max(...performed.map(({ after }) => (after === undefined ? 0 : show(after.value).length)));
  const states = statesOf(type, performed, STEP_ROOM - actionWidth - valueWidth);

  return performed.map(({ move, after }, position) => {
    const number = String(position + 1).padStart(2);
    let line = `${number}  ${nodeName(move.node)} ${actions[position]!.padEnd(actionWidth)}`;
    if (after !== undefined) line += `  → ${show(after.value).padEnd(valueWidth)}  ${states[position]}`;
    return line.trimEnd();
  });
}

/** What 100 columns leave for a step's action, value and state. */
const STEP_ROOM = 83;
const LEAST_STATE_ROOM = 20;

/** The state after each move. If any is too long for `room`, each shows only what its move changed. */
function statesOf(type: Definition, performed: readonly Performed[], room: number): string[] {
  const states = performed.map(({ after }) => (after && "state" in after.saved ? after.saved.state : undefined));
  const wholeTexts = states.map((state) => (state === undefined ? "" : `state ${show(state)}`));
  if (wholeTexts.every(({ length }) => length <= room)) return wholeTexts;

  const longest = Math.max(room, LEAST_STATE_ROOM);
  return performed.map(({ move }, position) => {
    if (states[position] === undefined) return "";

    const previous = performed.slice(0, position).findLastIndex((earlier) => earlier.move.node === move.node);
    const text = changedLeaf(previous < 0 ? Object(type).initial : states[previous], states[position], "state");
    return text.length <= longest ? text : `${text.slice(0, longest - 1)}…`;
  });
}

/** The innermost entry that has all the changes, such as `n1:1 = {"rank":7}`. */
function changedLeaf(before: any, after: any, name: string): string {
  if (equal(before, after)) return "";

  const areRecords = [before, after].every((value) => typeof value === "object" && value !== null);
  const keys = areRecords ? Object.keys({ ...before, ...after }) : [];
  const [key, ...otherKeys] = keys.filter((candidate) => !equal(before[candidate], after[candidate]));
  if (key === undefined || otherKeys.length > 0) return `${name} = ${show(after)}`;
  return changedLeaf(before[key], after[key], Array.isArray(after) ? `${name}[${key}]` : key);
}

function actionsOf(type: Definition, performed: readonly Performed[]): string[] {
  const sources = sourcesOf(performed.map(({ move }) => move));
  return performed.map(({ move, made }, position) => {
    if (move.kind === "restart") return "restarts from its encoded state";
    if (move.kind === "update") return made === undefined ? `${move.f}(${move.value})` : updateText(type, made);

    const source = sources[position]!;
    const hasSenderMovedSince = performed.slice(source + 1, position).some((later) => later.move.node === move.from);
    const merge = `merges ${nodeName(move.from)}`;
    return hasSenderMovedSince ? `${merge} as of step ${source + 1}` : merge;
  });
}
