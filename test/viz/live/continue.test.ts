// @module-tag extended
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run, startRun } from "../../runs.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import type { World } from "../../../sim/world/world.ts";
import { setupOfScenario } from "../../../viz/live/scenario.ts";
import type { Recording } from "../../../viz/live/wire.ts";
import { LiveSession } from "../../../viz/live/worker/session.ts";
import { scenarioFrom } from "../../../viz/workerRun.ts";
import { isNightly, slow } from "../../cases.ts";

const parse = (source: string) => scenarioFrom(source, { name: "continued", seed: undefined });
const open = (recording: Recording) => new LiveSession(JSON.parse(JSON.stringify(recording)), () => protocols);
const continued = (source: string, now: number) => open({ setups: [setupOfScenario(source, now)], actions: [], now });
const worldOf = (session: LiveSession): World => session.clusters[0]!.world;
const stateOf = ({ events, operations, nodes }: World) => ({
  events,
  operations,
  nodes: nodes.map((node) => [node.id, node.isRunning, node.isUp && node.show()]),
});

function expectSameAsReplay(source: string, steps: number): void {
  const scenario = parse(source);
  if (scenario.world.nodes.length > 15)
    return expect(() => continued(scenario.source, 1e6)).toThrow("at most 15 nodes");
  const replay = startRun(scenario);
  for (let taken = 0; taken < steps; taken += 100) replay.advance(100, Math.round(0.7 * scenario.world.duration));
  const { now } = replay.world;
  // `stop` may end a run in the middle of an instant.
  replay.world.runUntil(now);
  const session = continued(scenario.source, now);
  expect(stateOf(worldOf(session))).toEqual(stateOf(replay.world));

  const { sides, key } = session.frame();
  const f = sides[0]!.nodes[0]!.operations[0];
  if (f !== undefined) session.act({ type: "call", slot: 0, f, key });
  session.act({ type: "crash", slot: 0 });
  session.advance(50e6);
  expect(worldOf(session).schedules.unstarted).toEqual(
    replay.world.schedules.unstarted.map((one) => ({ ...one, seen: expect.any(Number) })),
  );
  const { actions, now: later } = session.frame();
  const linked = open({ setups: [setupOfScenario(scenario.source, now)], actions, now: later });
  expect(stateOf(worldOf(linked))).toEqual(stateOf(worldOf(session)));
}

/** Outside the nightly, one scenario of each folder. */
const byFolder = new Map(Object.keys(bundledScenarios).map((id) => [id.split("/")[0], id]));

test.each(isNightly ? Object.keys(bundledScenarios) : [...byFolder.values()])(
  "%s continues from the replay's state, and its link repeats the session",
  (id) => expectSameAsReplay(bundledScenarios[id]!, isNightly ? 3000 : 600),
);

const RAFT = "version: 1\nprotocol: raft\nnodes: 3\nduration: 4s\n";
const FAULTY = `${RAFT}workload: { rate: 20/s }
faults:
  - { at: 1s, isolate: n1 }
  - { at: 1100ms, pause: [n2, n3], for: 1s }
  - { at: 3s, crash: n2 }
`;
const statuses = (session: LiveSession) => session.frame().sides[0]!.nodes.map(({ status }) => status);

test("after the takeover no operation or fault starts, faults end on time, and the duration is no limit", () => {
  const session = continued(FAULTY, 1.5e9);
  const { operations } = worldOf(session);
  expect(statuses(session)).toEqual(["up", "paused", "paused"]);
  session.seek(6e9);
  expect(statuses(session)).toEqual(["up", "up", "up"]);
  expect(worldOf(session)).toMatchObject({ operations, now: 6e9 });
});

test("the user can end the scenario's faults, and the export repeats that", () => {
  const session = continued(FAULTY, 1.5e9);
  expect(session.frame().groups).toEqual([0, 1, 1]);
  session.act({ type: "resume", slot: 1 });
  session.act({ type: "partition", groups: [] });
  session.advance(2e9);
  expect(statuses(session)).toEqual(["up", "up", "paused"]);
  session.act({ type: "call", slot: 0, f: "write", key: "k1", value: "mine" });
  session.advance(1e9);
  expect([...session.clusters[0]!.calls.values()][0]!.completion).toMatchObject({ kind: "ok", data: "mine" });
  const { source, digest } = session.export()[0]!;
  expect(run(parse(source)).result.digest).toBe(digest);
});

test("a run of many days continues from the replay's state", slow, () => {
  expectSameAsReplay(bundledScenarios["workflow/trip-booking"]!, 3000);
});

test("a reseeded run continues from the replay's state", () => {
  expectSameAsReplay(`${FAULTY}luck: [{ from: 500ms, seed: 9 }]`, 3000);
});

test("a fault without a matching control can be ended", () => {
  const session = continued(`${RAFT}faults: [{ at: 0s, flaky: { nodes: n1, loss: 100% } }]`, 1e8);
  const state = () => [session.frame().controls[0]!.hasOtherFault, worldOf(session).network.canDeliver(0, 1)];
  expect(state()).toEqual([true, false]);
  session.act({ type: "heal" });
  expect(state()).toEqual([false, true]);
});

test("an action before the takeover brings it forward", () => {
  const session = open({ setups: [setupOfScenario(FAULTY)], actions: [] });
  expect(session.frame()).toMatchObject({ now: 980e6, takeover: 4e9 });
  session.act({ type: "skew", slot: 0 });
  session.seek(3.5e9);
  expect(session.frame().groups).toEqual([0, 0, 0]);
  expect(statuses(session)).toEqual(["up", "up", "up"]);
});

test("a session that no scenario repeats claims no digest", () => {
  const session = continued(`${RAFT}faults: [{ every: 500ms, crash: n1, for: 100ms }]`, 1.2e9);
  session.advance(1e9);
  expect(session.export()[0]!.digest).toBeUndefined();
});

test("after a workload's many stale reads, the user's own reads are still checked and counted", () => {
  const source = `version: 1
protocol: lww-register
nodes: 3
duration: 4s
workload: { rate: 300/s, keys: 1 }
faults: [{ at: 0s, isolate: n1 }]`;
  const session = continued(source, 3e9);
  const tallyAfter = (f: string, slot: number) => {
    session.act({ type: "call", slot, f, key: "k1" });
    session.advance(100e6);
    return session.frame().sides[0]!.tally;
  };
  session.act({ type: "partition", groups: [0, 1, 1] });
  session.advance(100e6);
  expect(session.frame().sides[0]!.checks).toContainEqual(
    expect.objectContaining({ name: "linearizable", verdict: "fail" }),
  );
  expect(tallyAfter("write", 1)).toMatchObject({ ok: 1, stale: 0 });
  expect(tallyAfter("read", 1)).toMatchObject({ ok: 2, stale: 0 });
  expect(tallyAfter("read", 0)).toMatchObject({ ok: 3, stale: 1 });
});
