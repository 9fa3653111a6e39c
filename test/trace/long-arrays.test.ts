/** A long plain array is traced and measured by what changed in it. The reference is a deep copy after each change. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { captureOf, type Capture } from "../../sim/runtime/durability/capture.ts";
import { SavedBytes } from "../../sim/runtime/durability/saved-bytes.ts";
import { StateFreezer } from "../../sim/runtime/state-freezer.ts";
import { abridgeChanges, skimAbridged } from "../../sim/trace/abridged.ts";
import { AnnotationReader, AnnotationWriter } from "../../sim/trace/annotations.ts";
import { applyChange, diffShown, type Shown } from "../../sim/trace/change.ts";
import type { Change } from "../../sim/trace/event.ts";
import { ShownTracker } from "../../sim/trace/tracker.ts";
import { ByteReader, sizeOf } from "../../sim/trace/value.ts";
import { FieldHistory, type NodeChange } from "../../viz/model/indexing/fields.ts";
import { cases, dated } from "../cases.ts";

type State = { log: { id: number }[]; extra?: number | undefined };

const entries = (count: number, firstId = 0) => Array.from({ length: count }, (_, index) => ({ id: firstId + index }));

/** What a handler may do to its state. `id` is new each time. */
const EDITS = {
  push: (state, _, id) => void state.log.push({ id }),
  pushMany: (state, count, id) => void state.log.push(...entries(count, id)),
  replace: (state, index, id) => void state.log.splice(index, 1, { id }),
  replaceWithEqual: (state) => void (state.log = structuredClone(state.log)),
  truncate: (state, length) => void state.log.splice(length),
  shift: (state) => void state.log.shift(),
  modifyAndPush(state, index, id) {
    const entry = state.log.at(-1 - (index % 3));
    if (entry !== undefined && !Object.isFrozen(entry)) entry.id = -id;
    state.log.push({ id });
  },
  toggleField: (state) => void (state.extra = state.extra === undefined ? 1 : undefined),
  restart: (state, length) => void (state.log = state.log.slice(0, length)),
} satisfies Record<string, (state: State, position: number, id: number) => void>;

const editName = fc.constantFrom("push", "push", "push", ...(Object.keys(EDITS) as (keyof typeof EDITS)[]));
const edit = fc.record({ name: editName, position: fc.integer({ min: 50, max: 110 }), freezes: fc.boolean() });
const edits = fc.array(edit, { minLength: 10, maxLength: 40 });

const BLOCK_EVENTS = 12;
const blockOf = (event: number): number => Math.floor(event / BLOCK_EVENTS);

/** The viewer's index, built from the outline of each block, with the changes as the trace's bytes give them back. */
function indexOf(changes: readonly NodeChange[]): { history: FieldHistory; decoded: NodeChange[] } {
  const decoded: NodeChange[] = [];
  const history = new FieldHistory(1, (block) => decoded.filter(({ event }) => blockOf(event) === block), blockOf);

  for (let block = 0; block <= blockOf(changes.at(-1)!.event); block += 1) {
    const first = block * BLOCK_EVENTS;
    const writer = new AnnotationWriter();
    for (const nodeChange of changes.filter(({ event }) => blockOf(event) === block)) {
      writer.write({ type: "change", ...nodeChange }, nodeChange.event - first + 1, nodeChange.event);
    }

    const reader = new AnnotationReader(new ByteReader(writer.out.view()));
    while (reader.next !== Infinity) decoded.push(reader.read(first + reader.next - 1) as NodeChange);
    skimAbridged(abridgeChanges(writer.out.view(), first).changes.view(), first, {
      field: (_, event, node, field, change) => history.push(block, event, node, field, change),
      violation() {},
    });
  }
  return { history, decoded };
}

test("invariants, the trace and the viewer have the array as it was after each handler", () => {
  let arrayChanges = 0;
  const property = fc.property(edits, (steps) => {
    const state: State = { log: entries(80) };
    const tracker = new ShownTracker();
    const changes: NodeChange[] = [{ event: 0, node: 0, change: structuredClone(tracker.update(state)!) }];
    const expected = [structuredClone(state.log)];

    const write = (change: Change): void => {
      // A trace encodes a change at once.
      changes.push({ event: expected.length, node: 0, change: structuredClone(change) });
      if (change["log"]?.type === "array") arrayChanges += 1;
    };
    for (const { name, position, freezes } of steps) {
      EDITS[name](state, position, 1000 * expected.length);
      if (freezes) state.log.forEach((entry) => Object.freeze(entry));
      const change = tracker.update(state);
      if (change !== undefined) write(change);
      expected.push(structuredClone(state.log));
      expect(JSON.stringify(tracker.current!["log"])).toBe(JSON.stringify(state.log));
    }

    const { history, decoded } = indexOf(changes);
    const owned = new Map<string, unknown>();
    let shown: Shown | undefined;
    for (const { event, change } of decoded) {
      shown = applyChange(shown, change, owned);
      const seen = [shown["log"], history.valueAt(event, 0, "log")];
      expect(JSON.stringify(seen)).toBe(JSON.stringify([expected[event], expected[event]]));
    }
  });
  fc.assert(property, { numRuns: cases(150), seed: dated(31) });
  expect(arrayChanges).toBeGreaterThan(100);
});

test("a persist takes as many bytes as the whole array, and keeps the array as it was", () => {
  const property = fc.property(edits, (steps) => {
    const state: State = { log: entries(80) };
    const saved = new SavedBytes();
    let before: Capture = {};
    for (const [step, { name, position }] of steps.entries()) {
      const earlier = JSON.stringify(before);
      EDITS[name](state, position, 1000 * step);
      const after = captureOf(["log"], state, before, true) ?? before;

      expect([JSON.stringify(before), JSON.stringify(after["log"])]).toEqual([earlier, JSON.stringify(state.log)]);
      expect(state.log.every((entry) => Object.isFrozen(entry))).toBe(true);
      expect(saved.between(before, after)).toBe(sizeOf(diffShown(before, after) ?? null));
      before = after;
    }
  });
  fc.assert(property, { numRuns: cases(60), seed: dated(32) });
});

test("a push onto a long array is traced as its one new element", () => {
  const state = { log: entries(1000) };
  const freezer = new StateFreezer();
  const tracker = new ShownTracker();
  const push = (id: number): Change | undefined => {
    state.log.push({ id });
    freezer.onHandled(state);
    return tracker.update(state);
  };

  push(1000);
  push(1001);
  expect([push(1002), push(1003)]).toEqual([
    { log: { type: "array", from: 1002, entries: [{ id: 1002 }] } },
    { log: { type: "array", from: 1003, entries: [{ id: 1003 }] } },
  ]);
  expect(tracker.previous!["log"]).toEqual(entries(1003));
});
