// @module-tag extended
import fc from "fast-check";
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run } from "../../runs.ts";
import type { Setup } from "../../../viz/live/wire.ts";
import { LiveSession } from "../../../viz/live/worker/session.ts";
import { scenarioFrom } from "../../../viz/workerRun.ts";
import { cases, slow } from "../../cases.ts";
import { actionFor } from "./play.ts";
import { testedProtocols } from "../../registry.ts";

type Move = readonly [kind: number, choice: number, waitMs: number];

/** A negative wait rewinds. */
const wait = fc.constantFrom(0, 0, 1, 4, 9, 19, 49, 120, 300, -60);
const moves = fc.noBias(fc.array(fc.tuple(fc.nat(8), fc.nat(100_000), wait), { minLength: 20, maxLength: 30 }));

function play(setups: readonly Setup[], all: readonly Move[]): void {
  const session = new LiveSession({ setups, actions: [] }, () => protocols);
  for (const [kind, choice, waitMs] of all) {
    const action = actionFor(session.frame(), kind, choice);
    if (action !== undefined) session.act(action);
    session.advance(waitMs * 1e6);
  }
  const [exported, { actions, now, sides }] = [session.export(), session.frame()];
  for (const [side, { source, digest }] of exported.entries()) {
    const { result } = run(scenarioFrom(source, { name: "live", seed: undefined }));
    expect(result.digest, source).toBe(digest);
    expect(result.verdict === "fail", source).toBe(
      sides[side]!.checks.some(
        ({ verdict, isPast, guarantee }) => verdict === "fail" && !isPast && guarantee !== "none",
      ),
    );
  }
  const linked = new LiveSession(JSON.parse(JSON.stringify({ setups, actions, now })), () => protocols);
  expect(linked.export()).toEqual(exported);
}

// The CRDTs share their replication.
test.each(testedProtocols)(
  "a random session of %s has the same digest and verdict as its scenario and its link",
  (protocol) => {
    fc.assert(
      fc.property(moves, (all) => play([{ protocol }], all)),
      { numRuns: cases(1), endOnFailure: true },
    );
  },
);

test("so have three sides with constant latencies, where actions coincide with other events", slow, () => {
  const setups = [
    { version: 1, protocol: "raft", network: { latency: "5ms", fifo: true } },
    { version: 1, protocol: "quorum-store", network: { latency: "1ms", duplicate: "10%" }, cpu: { perMessage: "1ms" } },
    { version: 1, protocol: "lww-register", nodes: { eu: 2, us: 1 }, network: { latency: "5ms" } },
  ];
  fc.assert(
    fc.property(moves, (all) => play(setups, all)),
    { numRuns: cases(5), endOnFailure: true },
  );
});
