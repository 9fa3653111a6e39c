/**
 * Compares the nodes' states in two runs that have the same events. A digest covers only events, so a change that
 * affects a node's state, and none of its messages, leaves the digest as it was.
 */
import { equal } from "../data/equal.ts";
import { Immutable } from "../data/immutable.ts";
import { applyChange, type Shown } from "./change.ts";
import { differingParts, type FieldDifference } from "./compare.ts";
import type { Trace } from "./decode.ts";
import type { Change } from "./event.ts";

export type StateComparison =
  | { readonly type: "equal" }
  /** At least one of the traces records no states. */
  | { readonly type: "unrecorded" }
  /** The first event after which a node's state differs. */
  | { readonly type: "state"; readonly event: number; readonly node: number; readonly fields: FieldDifference[] };

interface StateChange {
  readonly event: number;
  readonly node: number;
  readonly change: Change;
}

export function compareStates(a: Trace, b: Trace): StateComparison {
  const ofA = new StateReplay(a);
  const ofB = new StateReplay(b);
  if (ofA.nextEvent === Infinity || ofB.nextEvent === Infinity) return { type: "unrecorded" };

  // Another release may show other fields of the same state.
  const isSameRelease = a.header.program === b.header.program;
  while (true) {
    const event = Math.min(ofA.nextEvent, ofB.nextEvent);
    if (event === Infinity) return { type: "equal" };

    const changesInA = ofA.applyChangesOf(event);
    const changesInB = ofB.applyChangesOf(event);
    if (equal(changesInA, changesInB)) continue;

    // Different changes can still lead to the same state.
    for (const { node } of [...changesInA, ...changesInB]) {
      const fields = differingFields(ofA.states.get(node), ofB.states.get(node), isSameRelease);
      if (fields.length > 0) return { type: "state", event, node, fields };
    }
  }
}

function differingFields(a: Shown = {}, b: Shown = {}, comparesOneSided: boolean): FieldDifference[] {
  const fields = [...new Set([...Object.keys(a), ...Object.keys(b)])];
  const compared = comparesOneSided ? fields : fields.filter((field) => field in a && field in b);
  const differing = compared.filter((field) => !equal(a[field], b[field]));

  const plainFieldsOf = (state: Shown) => Object.fromEntries(differing.map((field) => [field, plain(state[field])]));
  return differingParts(plainFieldsOf(a), plainFieldsOf(b));
}

const plain = (value: unknown): unknown => (value instanceof Immutable ? value.toJSON() : value);

/** Applies a trace's changes in order. It reads one block at a time. */
class StateReplay {
  /** By node. */
  readonly states = new Map<number, Shown>();
  readonly #changes: Iterator<StateChange, undefined>;
  #next: StateChange | undefined;

  constructor(trace: Trace) {
    this.#changes = changesIn(trace);
    this.#next = this.#changes.next().value;
  }

  /** The next event that changes a state, or Infinity. */
  get nextEvent(): number {
    return this.#next?.event ?? Infinity;
  }

  applyChangesOf(event: number): StateChange[] {
    const applied: StateChange[] = [];
    while (this.#next?.event === event) {
      const { node, change } = this.#next;
      this.states.set(node, applyChange(this.states.get(node), change));
      applied.push(this.#next);
      this.#next = this.#changes.next().value;
    }
    return applied;
  }
}

function* changesIn(trace: Trace): Generator<StateChange, undefined> {
  for (let block = 0; block < trace.blocks.length; block += 1) {
    const changes: StateChange[] = [];
    trace.forEach(
      {
        event() {},
        annotation(annotation) {
          if (annotation.type !== "change") return;
          changes.push({ event: annotation.event, node: annotation.node, change: annotation.change });
        },
      },
      block,
      block + 1,
    );
    yield* changes;
  }
}
