/**
 * Folds the calls that repeat, such as heartbeats, retries and elections that no node wins. Such calls form a loop, and
 * each is a "turn" of it. An explanation shows few turns, and notes on the last "one of 12 similar calls".
 */
import { addTo, type Slice } from "./slice.ts";
import { outputsOf, type Call } from "./calls.ts";
import { deltaOf } from "./writes.ts";
import { pathOf } from "./entries.ts";

export interface Loop {
  /** In order of time. */
  readonly turns: readonly Call[];
  /** False if their values differ, such as a term or a request's id. */
  readonly isExact: boolean;
}

export interface Folded {
  /** The needed calls to show, in order. */
  readonly shown: Call[];
  /** Each loop, by its last needed turn. */
  readonly loops: Map<Call, Loop>;
}

export const MIN_TURNS = 4;

/**
 * `groups` comes from `similarCalls`. A folded loop keeps its first and last needed turn, or only the last if its turns
 * are identical. It also keeps the `pinned` turns, and those whose message a call outside any loop receives.
 */
export function fold(
  groups: readonly Call[][],
  slice: Slice,
  pinned: ReadonlySet<Call>,
  foldsSimilar: boolean,
): Folded {
  const isNeeded = (call: Call): boolean => slice.needs.has(call);
  const shown = new Set(slice.needs.keys());
  const loops = new Map<Call, Loop>();
  const inFoldedLoop = new Set<Call>();

  for (const loop of groups.filter((group) => group.some(isNeeded)).flatMap(loopsIn)) {
    const neededTurns = loop.turns.filter(isNeeded);
    if (neededTurns.length === 0) continue;
    loops.set(neededTurns.at(-1)!, loop);
    if (!shouldFold(loop, neededTurns.length, foldsSimilar)) continue;

    for (const [position, turn] of neededTurns.entries()) {
      if (pinned.has(turn)) continue;
      inFoldedLoop.add(turn);
      const isKept = position === neededTurns.length - 1 || (position === 0 && !loop.isExact);
      if (!isKept) shown.delete(turn);
    }
  }

  const receivers = [...shown].filter((call) => !inFoldedLoop.has(call) && call.hook !== "onTimer");
  for (const receiver of receivers) {
    const sender = slice.originOf(receiver)?.call;
    if (sender !== undefined && isNeeded(sender)) shown.add(sender);
  }
  return { shown: [...shown].sort((a, b) => a.index - b.index), loops };
}

/** A group of calls that change nothing and mostly recur exactly is split into exact loops. Any other is one loop. */
function loopsIn(group: readonly Call[]): Loop[] {
  const identical = new Map<string, Call[]>();
  for (const call of group) addTo(identical, exactSignature(call), call);
  const isIdle = group[0]!.writes.length === 0 && 2 * identical.size <= group.length;

  const loops = isIdle
    ? [...identical.values()].map((turns) => ({ turns, isExact: true }))
    : [{ turns: group, isExact: false }];
  return loops.filter(({ turns }) => turns.length >= MIN_TURNS);
}

function shouldFold({ turns, isExact }: Loop, neededTurns: number, foldsSimilar: boolean): boolean {
  if (isExact) return true;
  if (neededTurns < MIN_TURNS) return false;

  const isSilentTimer = turns.every((call) => call.hook === "onTimer" && outputsOf(call).length === 0);
  return foldsSimilar || isSilentTimer;
}

/**
 * Groups the calls that have the same node, handler, sender and signature. By default, their inputs, writes and outputs
 * differ only in their numbers.
 */
export function similarCalls(calls: readonly Call[], signatureOf = withoutNumbers): Call[][] {
  const groups = new Map<string, Call[]>();
  for (const call of calls) {
    const sender = call.hook === "onMessage" ? call.input[1] : "";
    addTo(groups, `${call.owner} ${call.name} ${sender} ${signatureOf(call)}`, call);
  }
  return [...groups.values()];
}

/** A call's input, writes and outputs as JSON. `keyPlaceholder` replaces the keys in the paths of its writes. */
function behaviourOf(call: Call, keyPlaceholder?: string): string {
  const writes = call.writes.map((write) => [pathOf(write, keyPlaceholder), write.direction, deltaOf(write).added]);
  const outputs = outputsOf(call).map(({ method, args }) => [method, args]);
  return JSON.stringify([call.input, writes, outputs]);
}

const dropDigits = (text: string): string => text.replace(/\d+/g, "");

const exactSignature = (call: Call): string => `${call.owner} ${call.name} ${behaviourOf(call)}`;

const withoutNumbers = (call: Call): string => dropDigits(behaviourOf(call, "*"));

/** The coarsest signature: only whether a call changes its state, and whether it takes something back. */
export function withoutValues({ writes }: Call): string {
  const takesBack = writes.some(({ direction }) => ["lowers", "truncates", "rewrites"].includes(direction));
  return `${writes.length > 0} ${takesBack}`;
}

/**
 * Drops the turns that differ from later ones only in which sender came first: the node later got such a message from
 * the same sender, and also reacted to one in the same way. Returns the latest turn first.
 */
export function withoutReorderings(turns: readonly Call[]): Call[] {
  const seenLater = new Set<string>();
  const kept: Call[] = [];
  for (const call of turns.toSorted((a, b) => b.index - a.index)) {
    if (call.hook === "onMessage") {
      const [message, sender] = call.input;
      const input = `${call.owner} ${sender} ${dropDigits(JSON.stringify(message))}`;
      const reaction = `${call.owner} ${withoutNumbers(call)}`;
      if (seenLater.has(input) && seenLater.has(reaction)) continue;
      seenLater.add(input).add(reaction);
    }
    kept.push(call);
  }
  return kept;
}
