/**
 * Finds when each node had a write. The record of copies knows, if the protocol has `copies` or a version vector.
 * Otherwise the write is followed by its value, through the changes of `replicated`:
 *
 *     n1  x=1 ── x=2 ── x=3      for the write of 2: none, own, newer
 *     n2  x=1 ───────── x=3      none, newer, because n1 went from 2 to 3
 */
import type { Holding } from "../../record/copies/store.ts";
import { scopeOf } from "../../record/copies/vectors.ts";
import { identityOf, type Write } from "../../record/copies/writes.ts";
import type { KeyState, WriteHistory } from "./history.ts";

export interface HoldingChange {
  readonly node: number;
  readonly event: number;
  readonly timeNs: number;
  readonly holding: Holding;
  /** For `newer`: the write whose value the node has instead, if that is known. */
  readonly by: Write | undefined;
}

/** The change with which the first node stored the write. */
export const originOf = (changes: readonly HoldingChange[] | undefined): HoldingChange | undefined =>
  changes?.find(({ holding }) => holding === "own");

const known = new WeakMap<Write, readonly HoldingChange[] | undefined>();

/** Each node's changes are in order. Undefined if the history does not show where the write was. */
export function holdingsOf(history: WriteHistory, write: Write): readonly HoldingChange[] | undefined {
  if (!known.has(write)) known.set(write, findHoldings(history, write));
  return known.get(write);
}

function findHoldings(history: WriteHistory, write: Write): HoldingChange[] | undefined {
  const isRecorded = history.findings !== undefined && write.versions.length > 0;
  const frontiers = isRecorded ? history.frontiers.get(scopeOf(write)) : undefined;
  if (frontiers === undefined) return holdingsByValue(history, write);

  return changesIn(
    sinceInvocation(frontiers, write),
    (frontier) => frontier.holdingOf(write),
    (frontier) => frontier.writes[0],
  );
}

type NodeState = Pick<HoldingChange, "node" | "event" | "timeNs">;

/** Keeps of a node's earlier states only the last. A version that was gone before the write began did not beat it. */
function sinceInvocation<State extends NodeState>(states: readonly State[], write: Write): State[] {
  const earlier = states.filter(({ event }) => event < write.id);
  const lastByNode = new Map(earlier.map((state) => [state.node, state]));
  return states.filter((state) => state.event >= write.id || lastByNode.get(state.node) === state);
}

function changesIn<State extends NodeState>(
  states: readonly State[],
  holdingIn: (state: State) => Holding,
  writeIn: (state: State) => Write | undefined,
): HoldingChange[] {
  const lastHoldings: Holding[] = [];
  const changes: HoldingChange[] = [];
  for (const state of states) {
    const { node, event, timeNs } = state;
    const holding = holdingIn(state);
    if (holding === (lastHoldings[node] ?? "none")) continue;

    lastHoldings[node] = holding;
    changes.push({ node, event, timeNs, holding, by: holding === "newer" ? writeIn(state) : undefined });
  }
  return changes;
}

/** What a read would return of an entry of `replicated`. */
export function valueIn(entry: unknown, { scenario }: WriteHistory): unknown {
  const field = scenario.protocol.drawn?.replicas?.value;
  return field !== undefined && Object.hasOwn(Object(entry), field) ? Object(entry)[field] : entry;
}

/** Where plain data has a value, which is the result of `identityOf`. All positions in a list count as one. */
export function pathsTo(value: unknown, data: unknown, path = ""): string[] {
  if (data !== undefined && identityOf(data) === value) return [path];
  if (typeof data !== "object" || data === null) return [];
  return Object.entries(data).flatMap(([name, inner]) =>
    pathsTo(value, inner, `${path}/${Array.isArray(data) ? "*" : name}`),
  );
}

/** Only a value that one write alone put into a key identifies that write. A sum or an absence does not. */
function isIdentifiable(write: Write, siblings: readonly Write[], { scenario }: WriteHistory): boolean {
  const isSum = scenario.model === "counter" || write.f === "increment" || write.f === "decrement";
  if (isSum || write.value === null || write.f === "remove") return false;
  return !siblings.some((other) => other !== write && other.value === write.value && other.f !== "remove");
}

/** A node has the write while its entry has the value at the places at which the first node's had it. */
function holdingsByValue(history: WriteHistory, write: Write): HoldingChange[] | undefined {
  const states = history.states.get(write.key) ?? [];
  const writes = history.writes.filter(({ key }) => key === write.key);
  if (!isIdentifiable(write, writes, history)) return undefined;

  // Inside an entry, an equal value may be another field, unless the write's own handler put it there.
  const pathsIn = ({ entry }: KeyState, { value }: Write): string[] => pathsTo(value, valueIn(entry, history));
  const first = states.find(
    (state) => state.event > write.id && pathsIn(state, write).some((path) => path === "" || state.cause === write),
  );
  if (first === undefined) return undefined;

  const paths = pathsIn(first, write);
  const shows = (state: KeyState, candidate: Write): boolean => {
    const found = pathsIn(state, candidate);
    return paths.every((path) => found.includes(path));
  };
  const showing = new Set(states.filter((state) => shows(state, write)));
  const wasShownEarlier = showing.values().next().value !== first;
  const mayBeSum = write.f === "add" && paths.includes("");
  if (wasShownEarlier || mayBeSum) return undefined;

  const mayBeRemoved = writes.some((other) => other.ack > write.id && !isIdentifiable(other, [write], history));
  const overwriters = writes.filter(
    (other) => isLaterWrite(other, write, history) && isIdentifiable(other, writes, history),
  );
  const isOverwritten = (state: KeyState): boolean => overwriters.some((other) => shows(state, other));
  const successors = successorsOf(showing, states, history, { mayBeRemoved, isOverwritten });
  const holdingIn = (state: KeyState): Holding => {
    if (showing.has(state)) return "own";
    // Without declared versions, and for equal ones, only the replicas' changes show the order.
    const lead = state.version - first.version;
    const isNewer = lead ? lead > 0 : successors.has(state);
    return isNewer ? "newer" : "none";
  };
  if (!fitsFinalStates(states, holdingIn)) return undefined;

  const writeIn = (state: KeyState): Write | undefined => writes.findLast((other) => shows(state, other));
  return changesIn(sinceInvocation(states, write), holdingIn, writeIn);
}

/** Whether it began after a register's write was acknowledged, by a clock that was not behind. No read of it is stale. */
function isLaterWrite(other: Write, write: Write, { skews }: WriteHistory): boolean {
  const isBehind = (skews.get(other) ?? 0) < (skews.get(write) ?? 0);
  return write.f === "write" && other.f === "write" && other.id > write.ack && !isBehind;
}

/** Replicas that end alike have the same writes. If we see a difference, an update has left no trace in the values. */
function fitsFinalStates(states: readonly KeyState[], holdingIn: (state: KeyState) => Holding): boolean {
  const finalStates = [...new Map(states.map((state) => [state.node, state])).values()];
  const coveringDigests = finalStates.filter((state) => holdingIn(state) !== "none").map(({ digest }) => digest);
  if (coveringDigests.includes(undefined)) return false;
  return !finalStates.some((state) => holdingIn(state) === "none" && coveringDigests.includes(state.digest));
}

/**
 * The states that replace the write: those of later writes, and those that a running node went on to, wherever they
 * occur. One from which a node went to the write is older, unless the write may have been removed again.
 */
function successorsOf(
  showing: ReadonlySet<KeyState>,
  states: readonly KeyState[],
  { trace }: WriteHistory,
  { mayBeRemoved, isOverwritten }: { mayBeRemoved: boolean; isOverwritten: (state: KeyState) => boolean },
): Set<KeyState> {
  const lastStates: KeyState[] = [];
  const transitions: { from: KeyState | undefined; to: KeyState }[] = [];
  for (const state of states) {
    if (trace.at(state.event)!.kind !== "boot") transitions.push({ from: lastStates[state.node], to: state });
    lastStates[state.node] = state;
  }
  const arrivals = transitions.filter(({ from, to }) => showing.has(to) && !showing.has(from!));
  const olderDigests = new Set(arrivals.map(({ from }) => from?.digest));

  // A state that follows a successor is one too, so repeat until no more are found.
  const overwritten = states.filter((state) => !showing.has(state) && isOverwritten(state));
  const newerDigests = new Set(overwritten.map(({ digest }) => digest).filter((digest) => !olderDigests.has(digest)));
  const removals = new Set<KeyState>();
  const isNewer = (state: KeyState): boolean => newerDigests.has(state.digest) || removals.has(state);
  let found = -1;
  while (found < newerDigests.size + removals.size) {
    found = newerDigests.size + removals.size;
    for (const { from, to } of transitions) {
      const coveredWrite = from !== undefined && (showing.has(from) || isNewer(from));
      if (!coveredWrite || showing.has(to)) continue;
      if (!olderDigests.has(to.digest)) newerDigests.add(to.digest);
      else if (mayBeRemoved) removals.add(to);
    }
  }
  return new Set(states.filter(isNewer));
}
