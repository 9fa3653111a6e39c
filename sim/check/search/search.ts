/**
 * Searches for a legal order of one part's operations that respects their order in real time. This is the search of
 * Wing and Gong (1993) with the memoization of Lowe (2017). It works on numbers and typed arrays, and can be resumed.
 * These rules prune it without changing a verdict:
 *
 * - An operation that never changes the state is taken as soon as it is legal, without branching.
 * - Among indistinguishable operations, the one that returned first goes first. In any other order they can be swapped.
 * - An open operation (one that never returned) need not happen. It is taken only if it changes the state, and only if
 *   what follows it would go differently without it.
 * - An operation that overwrites the whole state is taken only where the next operation observes it. Otherwise it
 *   happened unobserved, right before another overwrite, and that is decided as late as possible.
 * - A configuration is dropped if a visited one had done the same with fewer open operations.
 * - A state is dropped if a remaining operation can never happen from it, or not in time. See a specification's needs.
 */
import type { Operation } from "../history.ts";
import { LineUp } from "./line-up.ts";
import { IMPOSSIBLE, type Machine } from "./machine.ts";
import type { Model } from "../models/model.ts";
import { type Marks, Progress } from "./progress.ts";
import { Visited } from "./visited.ts";

export type SearchOutcome = "pass" | "fail" | "more";

/** A search that can be gone on with. */
export interface Searching {
  /** Configurations explored. A costly one counts as several, so that a budget also limits time. */
  readonly explored: number;
  /** Memory held, in bytes, roughly. */
  readonly bytes: number;
  /** After a pass: a legal order. Open operations that need not have happened are left out, and what constrains nothing. */
  readonly order: readonly Operation[];
  /** Goes on for at most `configurations` more. */
  run(configurations: number): SearchOutcome;
}

const NO_STATE = -1;
/** Most configurations need far less of the machine's work. One of a large set with many candidates needs far more. */
const WORK_PER_CONFIGURATION = 4_000;

/** A configuration on the path from the start. Its moves are in a list that all configurations of the path share. */
interface Frame extends Marks {
  state: number;
  /** The state before an operation that led here and whose use has not shown yet; else {@link NO_STATE}. */
  before: number;
  firstMove: number;
  nextMove: number;
}

export class Search implements Searching {
  #configurations = 0;

  readonly #lineUp: LineUp;
  readonly #machine: Machine;
  readonly #progress: Progress;
  readonly #visited = new Visited();
  #state: number;
  /** Operations that may come next, by number; by its complement where it is to have happened unseen. */
  readonly #moves: number[] = [];
  readonly #frames: Frame[] = [];
  #depth = 0;
  /** The acts of required operations that may come next. Stamps say when an act was last one, and spare clearing. */
  readonly #candidates: number[] = [];
  readonly #firstOfAct: Int32Array;
  readonly #stampOfAct: Int32Array;
  #stamp = 0;
  /** By number of what was done: whether it happened unseen. */
  readonly #isUnseen: Uint8Array;

  constructor(part: readonly Operation[], model: Model) {
    this.#lineUp = new LineUp(part, model);
    this.#machine = this.#lineUp.machine;
    this.#progress = new Progress(this.#lineUp);
    this.#state = this.#machine.initial;
    this.#isUnseen = new Uint8Array(this.#lineUp.operations.length);
    this.#firstOfAct = new Int32Array(this.#machine.acts);
    this.#stampOfAct = new Int32Array(this.#machine.acts);
  }

  get explored(): number {
    return Math.max(this.#configurations, Math.floor(this.#machine.work / WORK_PER_CONFIGURATION));
  }

  get bytes(): number {
    return this.#visited.bytes + this.#machine.bytes;
  }

  get order(): readonly Operation[] {
    const { operations, acts } = this.#lineUp;
    const order: Operation[] = [];
    let overwriting = 0;
    for (const number of this.#progress.trail) {
      if (this.#isUnseen[number] === 1) order.splice(overwriting++, 0, operations[number]!);
      else if (order.push(operations[number]!) > 0 && this.#machine.constant[acts[number]!] === 1) overwriting = order.length - 1;
    }
    return order;
  }

  run(configurations: number): SearchOutcome {
    const end = this.explored + configurations;
    if (this.#depth === 0) {
      const entered = this.#enter(NO_STATE);
      if (entered !== "frame") return entered === "complete" ? "pass" : "fail";
    }
    while (this.explored < end) {
      const frame = this.#frames[this.#depth - 1]!;
      if (frame.nextMove === this.#moves.length) {
        if (!this.#leave()) return "fail";
        continue;
      }
      const entered = this.#enter(this.#take(this.#moves[frame.nextMove++]!, frame.state));
      if (entered === "complete") return "pass";
      if (entered === "dropped") this.#backTo(frame);
    }
    return "more";
  }

  /** Does a move. Returns the state before it, where what follows must show that it changed; else {@link NO_STATE}. */
  #take(move: number, before: number): number {
    const progress = this.#progress;
    const { acts, required, returned } = this.#lineUp;
    const number = move < 0 ? ~move : move;
    const isLast = number === progress.from;
    const overwrites = this.#machine.constant[acts[number]!] === 1;
    this.#isUnseen[number] = move < 0 ? 1 : 0;
    if (move >= 0) {
      this.#state = this.#machine.step(before, acts[number]!);
      if (overwrites) progress.overwritten = returned[progress.from]!;
    }
    progress.do(number);
    return !isLast && this.#state !== before && (overwrites || number >= required) ? before : NO_STATE;
  }

  /** What is pure happens; then the configuration is complete, or dropped, or a frame of its own. */
  #enter(cameFrom: number): "complete" | "dropped" | "frame" {
    // What a pure operation shows is a use of the open operation before it.
    const before = this.#doPure() ? NO_STATE : cameFrom;
    if (this.#progress.from === this.#lineUp.required) return "complete";
    if (this.#progress.needs.hopeless(this.#state)) return "dropped";
    const [done, used] = this.#progress.configuration(this.#state, before);
    if (!this.#visited.add(done, used)) return "dropped";
    this.#configurations++;
    this.#push(before);
    return "frame";
  }

  #push(before: number): void {
    const frame = (this.#frames[this.#depth] ??= { state: 0, before: 0, length: 0, from: 0, doneMax: 0, openMax: 0, overwritten: 0, nextMove: 0, firstMove: 0 });
    this.#depth++;
    frame.state = this.#state;
    frame.before = before;
    this.#progress.mark(frame);
    frame.firstMove = frame.nextMove = this.#moves.length;
    this.#findMoves(before);
  }

  /** Back to the configuration before; false at the start. */
  #leave(): boolean {
    const frame = this.#frames[--this.#depth]!;
    this.#moves.length = frame.firstMove;
    if (this.#depth === 0) return false;
    this.#backTo(this.#frames[this.#depth - 1]!);
    return true;
  }

  #backTo(frame: Frame): void {
    this.#progress.undoTo(frame);
    this.#state = frame.state;
  }

  /** A single pass: what was passed over stays impossible, because the state does not change. */
  #doPure(): boolean {
    const { acts, invoked, returned, required } = this.#lineUp;
    const progress = this.#progress;
    let happened = false;
    for (let number = progress.firstInvoked; number !== required && invoked[number]! < returned[progress.from]!; ) {
      const following = progress.after(number);
      const act = acts[number]!;
      if (this.#machine.pure[act] === 1 && this.#machine.step(this.#state, act) !== IMPOSSIBLE) {
        progress.do(number);
        happened = true;
      }
      number = following;
    }
    return happened;
  }

  /** What may come next: operations that were invoked before the first of those not done returned. */
  #findMoves(before: number): void {
    const { openFree, openNeeding } = this.#lineUp;
    const machine = this.#machine;
    const moves = this.#moves;
    const { from, overwritten } = this.#progress;
    if (before === NO_STATE && machine.constant[this.#lineUp.acts[from]!] === 1 && this.#lineUp.invoked[from]! < overwritten) moves.push(~from);
    const first = moves.length;
    this.#findCandidates();
    for (const act of this.#candidates) if (machine.pure[act] === 0 && this.#goes(act, before) && this.#isTimely(act)) moves.push(this.#firstOfAct[act]!);
    const requiredEnd = moves.length;
    if (this.#lineUp.operations.length === this.#lineUp.required) return;
    for (const act of openFree) {
      // After an open operation, one that leads to the same state from everywhere would go the same without it.
      if (before === NO_STATE || machine.constant[act] === 0) this.#findOpen(act, before);
    }
    for (const need of machine.reached(this.#state).list) for (const act of openNeeding[need]!) this.#findOpen(act, before);
    if (moves.length > requiredEnd && moves.length - first > 1) this.#dropStronger(first, requiredEnd);
  }

  /** What overwrites waits until somebody sees it, or it is over. What changes nothing here may be what another one happened unseen before. */
  #isTimely(act: number): boolean {
    if (this.#machine.constant[act] === 0 || this.#firstOfAct[act] === this.#progress.from) return true;
    const next = this.#machine.step(this.#state, act);
    return next === this.#state || this.#matters(next);
  }

  /** The acts of required operations that may come next, those first whose operation returned first. */
  #findCandidates(): void {
    const { acts, invoked, returned, required } = this.#lineUp;
    const firstOfAct = this.#firstOfAct;
    const limit = returned[this.#progress.from]!;
    this.#stamp++;
    this.#candidates.length = 0;
    for (let number = this.#progress.firstInvoked; number !== required && invoked[number]! < limit; number = this.#progress.after(number)) {
      const act = acts[number]!;
      if (this.#stampOfAct[act] !== this.#stamp) {
        this.#stampOfAct[act] = this.#stamp;
        firstOfAct[act] = number;
        this.#candidates.push(act);
      } else if (number < firstOfAct[act]!) {
        firstOfAct[act] = number;
      }
    }
    this.#sortCandidates();
  }

  /** They are few, and mostly in order. */
  #sortCandidates(): void {
    const candidates = this.#candidates;
    const firstOfAct = this.#firstOfAct;
    for (let place = 1; place < candidates.length; place++) {
      const act = candidates[place]!;
      let to = place;
      for (; to > 0 && firstOfAct[candidates[to - 1]!]! > firstOfAct[act]!; to--) candidates[to] = candidates[to - 1]!;
      candidates[to] = act;
    }
  }

  /** An open operation may come next if it changes the state, and something else may follow than without it; or if another one may have happened unseen before it. */
  #findOpen(act: number, before: number): void {
    if (!this.#isOpen(act)) return;
    const number = this.#lineUp.openOf[act]![this.#progress.openUsed[act]!]!;
    if (!this.#goes(act, before)) return;
    const next = this.#machine.step(this.#state, act);
    const isOfUse = next === this.#state ? this.#machine.constant[act] === 1 && this.#progress.firstSeen() !== -1 : this.#matters(next);
    if (isOfUse) this.#moves.push(number);
  }

  /** Some open operation with this act may come next, and no required one, which would go first. */
  #isOpen(act: number): boolean {
    const open = this.#lineUp.openOf[act]!;
    const used = this.#progress.openUsed[act]!;
    return used < open.length && this.#lineUp.invoked[open[used]!]! < this.#lineUp.returned[this.#progress.from]! && this.#stampOfAct[act] !== this.#stamp;
  }

  /** Whether anything goes otherwise from the next state than from this one. */
  #matters(next: number): boolean {
    const { openFree, openNeeding } = this.#lineUp;
    const machine = this.#machine;
    for (const act of this.#candidates) {
      const after = machine.step(next, act);
      if (after !== IMPOSSIBLE && after !== machine.step(this.#state, act)) return true;
    }
    if (this.#lineUp.operations.length === this.#lineUp.required) return false;
    for (const need of machine.reached(next).list) for (const act of openNeeding[need]!) if (this.#isOpen(act)) return true;
    for (const act of openFree) if (machine.constant[act] === 0 && this.#isOpen(act)) return true;
    return false;
  }

  /** Possible here; and where an open operation led here, not with the same result without it. */
  #goes(act: number, before: number): boolean {
    const next = this.#machine.step(this.#state, act);
    return next !== IMPOSSIBLE && (before === NO_STATE || this.#machine.step(before, act) !== next);
  }

  /** Of two moves to the same state, an open one that could later do all that the other could is kept for later. */
  #dropStronger(first: number, requiredEnd: number): void {
    const { acts } = this.#lineUp;
    const moves = this.#moves;
    const machine = this.#machine;
    // By next state: the moves that lead there, as a chain of positions in the list of moves.
    const last = new Map<number, number>();
    const chain = new Map<number, number>();
    for (let at = first; at < moves.length; at++) {
      const next = machine.step(this.#state, acts[moves[at]!]!);
      const other = last.get(next);
      if (other !== undefined) chain.set(at, other);
      last.set(next, at);
    }
    if (chain.size === 0) return;

    const stays = (strong: number): boolean => {
      const act = acts[strong]!;
      for (let at = last.get(machine.step(this.#state, act)); at !== undefined; at = chain.get(at)) {
        const weak = acts[moves[at]!]!;
        if (weak !== act && machine.yields(weak, act)) return false;
      }
      return true;
    };
    const kept = moves.slice(requiredEnd).filter(stays);
    moves.length = requiredEnd;
    for (const number of kept) moves.push(number);
  }
}
