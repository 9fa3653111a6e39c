/**
 * Runs one sequence of moves (updates, merges and restarts) on a user's CRDT, without a network. It calls the user's
 * code just as the protocol's handlers do. After each move, it checks the node in one of three ways:
 *
 * - Normally it compares the node's value with the specification, and with earlier values for the same updates.
 * - A thorough execution also checks the laws of `merge`.
 * - A lazy execution reads values only when two nodes have seen the same updates, and compares those.
 */
import { equal } from "../../../../sim/protocol.ts";
import { joinVectors, type Vector } from "../../context.ts";
import { brokenLaw, unequalValues, wrongValue, type FirstValues, type Snapshot } from "../checks.ts";
import { isEncoded, type Definition } from "../definition.ts";
import { openReplica, valueAfter, type Replica, type Saved } from "../replica.ts";
import { applyUpdate, stepwiseReadings, type Applied, type Choose } from "../update.ts";
import { KEY, nodeName, sourcesOf, type Move } from "./sequence.ts";

interface BareNode {
  readonly name: string;
  replica?: Replica | undefined;
  /** The state that the node loads after a restart. */
  disk?: Saved | undefined;
  /** Its state and value at its last check. */
  snapshot?: Snapshot;
  /** How many updates of each node it has applied. */
  seen: Vector;
  /** The time of its own last update. */
  clock: number;
  /** The latest time of any update that it has applied or merged. */
  time: number;
}

/** A move and its result. */
export interface Performed {
  move: Move;
  /** The update, if the move applied one. */
  made?: Applied | undefined;
  /** The node's state after the move. Undefined if the move threw, or had no effect. */
  after?: Snapshot;
  /** The node's `time` after the move. */
  time?: number;
}

/** A placeholder for a state that was not encoded, because nothing reads it. */
const NOT_SAVED: Saved = { state: null };

export class Execution {
  /** The moves so far, including the one that failed or is in progress. */
  readonly performed: Performed[] = [];
  readonly updates: Applied[] = [];
  merges = 0;
  readonly #type: Definition;
  readonly #isThorough: boolean;
  readonly #nodes: BareNode[] = [];
  readonly #firstValues: FirstValues = new Map();

  /** Only a thorough execution checks the laws, and encodes and reads a document after every move. */
  constructor(type: Definition, isThorough: boolean) {
    this.#type = type;
    this.#isThorough = isThorough;
  }

  /** Yields before each move, and returns what went wrong. Without `generate`, the updates repeat their `picks`. */
  *run(moves: readonly Move[], generate?: Choose): Generator<Execution, string | undefined> {
    const sources = sourcesOf(moves);
    const mergedLater = new Set(sources);
    let problem: string | undefined;
    try {
      for (let position = 0; position < moves.length; position += 1) {
        yield this;
        const source = this.performed[sources[position]!];
        problem = this.#perform(moves[position]!, source, mergedLater.has(position), generate);
        if (problem !== undefined) break;
      }
      this.#nodes.forEach(({ replica }) => replica?.close());
    } catch (error) {
      return String(error);
    }
    return problem;
  }

  /** Performs and checks one move. For a merge, `source` is the earlier move whose result it receives. */
  #perform(move: Move, source: Performed | undefined, isMergedLater: boolean, generate?: Choose): string | undefined {
    const entry: Performed = { move };
    this.performed.push(entry);
    const node = (this.#nodes[move.node] ??= { name: nodeName(move.node), seen: {}, clock: 0, time: 0 });
    if (move.kind === "restart") return this.#restart(node, entry);

    if (move.kind === "update") {
      this.#update(node, move, entry, generate);
    } else {
      if (source?.after === undefined) return undefined;
      this.#merge(node, source.after, source.time!);
    }

    const hasUpdates = Object.keys(node.seen).length > 0;
    return hasUpdates ? this.#check(node, entry, isMergedLater) : undefined;
  }

  #open(node: BareNode): Replica {
    node.replica ??= openReplica(this.#type, node.disk, node.name, node.seen[node.name] ?? 0);
    return node.replica;
  }
  #update(node: BareNode, move: Move & { readonly kind: "update" }, entry: Performed, generate?: Choose): void {
    // The update's random choices are recorded in the move, so that it can be repeated.
    const picks: number[] = [];
    entry.move = { ...move, picks };
    const choose: Choose = (limit, purpose) => {
      if (limit === 1) return 0;
      const recorded = Math.min(move.picks[picks.length] ?? 0, limit - 1);
      const pick = generate?.(limit, purpose) ?? recorded;
      picks.push(pick);
      return pick;
    };
    const { name, seen, clock, time } = node;
    const nth = (seen[name] ?? 0) + 1;
    const readings = stepwiseReadings(clock, time);
    const intent = {
      f: move.f,
      key: KEY,
      value: move.value,
      client: "",
      replica: name,
      nth,
      saw: seen,
      index: undefined,
      readings,
    };
    entry.made = applyUpdate(this.#type, this.#open(node), intent, choose);
    if (entry.made === undefined) return;
    this.updates.push(entry.made);
    node.seen = { ...seen, [name]: nth };
    node.clock = entry.made.time;
    node.time = Math.max(time, node.clock);
  }

  #merge(node: BareNode, received: Snapshot, senderTime: number): void {
    this.#open(node).merge(received.saved);
    node.seen = joinVectors(node.seen, received.seen);
    node.time = Math.max(node.time, senderTime);
    this.merges += 1;
  }

  /** Closes the replica, and checks that its saved state has the same value. */
  #restart(node: BareNode, entry: Performed): string | undefined {
    const { replica, snapshot } = node;
    if (replica === undefined || snapshot === undefined) return undefined;

    node.disk = snapshot.saved === NOT_SAVED ? replica.save() : snapshot.saved;
    node.replica = undefined;
    replica.close();
    if (this.#isLazy) return undefined;
    entry.after = { ...snapshot, value: valueAfter(this.#type, node.disk) };
    return unequalValues(this.#firstValues, KEY, entry.after);
  }

  /** An encoded document is costly to read. Without a specification, only a peer's value can show that it is wrong. */
  get #isLazy(): boolean {
    return !this.#isThorough && this.#type.spec === undefined && isEncoded(this.#type);
  }

  #check(node: BareNode, entry: Performed, isMergedLater: boolean): string | undefined {
    const replica = this.#open(node);
    const before = node.snapshot;
    const saved = isMergedLater || this.#isThorough ? replica.save() : NOT_SAVED;
    const after = { node: node.name, seen: node.seen, saved, value: this.#isLazy ? null : replica.value() };
    node.snapshot = after;
    entry.after = after;
    entry.time = node.time;

    if (this.#isLazy) {
      const hasNewUpdates = !equal(before?.seen, node.seen);
      return hasNewUpdates ? this.#compareWithPeer(node) : undefined;
    }

    const others = this.#nodes.filter((other) => other !== node).flatMap(({ snapshot }) => snapshot ?? []);
    const change = { key: KEY, after, before, made: entry.made, others, updates: this.updates };
    const problem = wrongValue(this.#type, change) ?? unequalValues(this.#firstValues, KEY, after);
    if (problem !== undefined) return problem;

    const checksLaws = this.#isThorough && !equal(before, after);
    return checksLaws ? brokenLaw(this.#type, change) : undefined;
  }

  /** Compares the node's value with that of a peer that has seen the same updates, if there is one. */
  #compareWithPeer(node: BareNode): string | undefined {
    const peer = this.#nodes.find((other) => other !== node && equal(other?.seen, node.seen));
    if (peer === undefined) return undefined;
    return this.#checkConvergence(peer) ?? this.#checkConvergence(node);
  }

  #checkConvergence(node: BareNode): string | undefined {
    const value = this.#open(node).value();
    return unequalValues(this.#firstValues, KEY, { node: node.name, seen: node.seen, value });
  }
}
