// @module-tag core
/** The durability rule on a disk that fills up, checked against what the disk really holds. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { run } from "../../sim/library.ts";
import { Durability } from "../../sim/runtime/durability/durability.ts";
import { WriteBuffer } from "../../sim/runtime/durability/write-buffer.ts";
import { originAt } from "../../sim/runtime/host.ts";
import { cases } from "../cases.ts";

const STEPS = ["persist", "send", "sync", "finish", "fill", "free"] as const;

/** A node counts and persists. Each send or sync token claims that the count at that time is on disk. */
function follow(steps: readonly (typeof STEPS)[number][]): { early: number[]; open: number } {
  const buffer = new WriteBuffer();
  const device = {
    buffer,
    isUp: true,
    isFull: false,
    onSaved: () => 0,
    onWritten() {},
    onRefused() {},
    startSync() {},
  };
  const early: number[] = [];
  let [count, onDisk, open] = [0, 0, 0];
  const claim = (claimed: number): void => {
    open -= 1;
    if (claimed > onDisk) early.push(claimed);
  };
  const durability = new Durability(device, {
    release: (_, { event }) => claim(event),
    onSynced: (token) => claim(token as number),
  });
  const actions = {
    persist: () => durability.persist({ count: (count += 1) }, 0),
    send: () => (
      (open += 1),
      durability.holdOrRelease({ type: "message", to: 1, message: { type: "Ack" } }, originAt(count))
    ),
    sync: () => ((open += 1), durability.sync(count, 0)),
    fill: () => (device.isFull = true),
    free: () => (device.isFull = false),
    finish() {
      if (buffer.syncing < 0) return;
      while (buffer.hasWork) onDisk = (buffer.takeWrite() as any).capture.count;
      buffer.markSynced();
      durability.onSynced(0);
    },
  };
  for (const step of [...steps, "free", "persist", "finish", "finish"] as const) actions[step]();
  return { early, open };
}

test.each([
  ["a second write is refused too", ["fill", "persist", "sync", "persist", "finish"]],
  ["the write that replaces it is not synced yet", ["fill", "persist", "send", "sync", "free", "persist", "finish"]],
] as const)("a refused write does not count as durable when %s", (_, steps) => {
  expect(follow(steps)).toEqual({ early: [], open: 0 });
});

test("nothing is released before its state is on disk, and everything is once the disk has room", () => {
  const property = fc.property(fc.array(fc.constantFrom(...STEPS), { maxLength: 30, size: "max" }), (steps) => {
    expect(follow(steps)).toEqual({ early: [], open: 0 });
  });
  fc.assert(property, { numRuns: cases(1_000) });
});

test("a single Raft node does not commit two concurrent writes on a full disk", () => {
  const script = ["c1", "c2"].flatMap((client) => [
    { at: "500ms", client, write: client },
    { at: "1500ms", client, read: client },
  ]);
  const { verdict, history } = run({
    version: 1,
    protocol: "raft",
    nodes: 1,
    seed: 961,
    duration: "2s",
    disk: { sync: "100us" },
    workload: { clients: 2, retry: false, script },
    faults: [{ at: "500ms", for: "100ms", diskFull: "n1" }],
    expect: { invariants: true, linearizable: true },
  });
  expect(verdict).toBe("pass");
  expect(history.filter(({ f, type }) => f === "write" && type === "ok")).toEqual([]);
});
