import fc from "fast-check";
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run } from "../../runs.ts";
import { boxesAt, DISC, overlap } from "../../../viz/live/boxes.ts";
import { placeLatencies } from "../../../viz/live/latencies.ts";
import { isOn, layOut } from "../../../viz/live/layout.ts";
import type { Action, Recording, Setup } from "../../../viz/live/wire.ts";
import { caveatsOf, tradeOff, transportNotes } from "../../../viz/live/words.ts";
import { LiveSession } from "../../../viz/live/worker/session.ts";
import { LiveError } from "../../../viz/live/worker/setup.ts";
import { scenarioFrom } from "../../../viz/workerRun.ts";
import { cases } from "../../cases.ts";
import { actionFor } from "./play.ts";

const [raft, register] = [{ protocol: "raft" }, { protocol: "lww-register" }];
const call = (f: string, slot: number): Action => ({ type: "call", f, slot, key: "k1" });
const isolateFirst: Action = { type: "partition", groups: [1, 0, 0, 0, 0] };

/** With a second after each action. */
function played(setups: readonly Setup[], ...actions: readonly Action[]): LiveSession {
  const session = new LiveSession({ setups, actions: [] }, () => protocols);
  for (const action of actions) {
    session.act(action);
    session.advance(1e9);
  }
  return session;
}

const outcomes = (session: LiveSession) => session.frame().steps.flatMap((step) => step.outcomes?.[0]?.text ?? []);
const verdictOf = (session: LiveSession, check: string) =>
  session.frame().sides[0]!.checks.find(({ name }) => name === check)?.verdict;

test("each stale read is flagged and no other, and rewinding takes the verdict back", () => {
  const session = played([register], isolateFirst, call("write", 1), call("read", 0), call("read", 2), call("read", 0));
  const all = ["wrote 1", "read empty (stale)", "read 1", "read empty (stale)"];
  expect(outcomes(session)).toEqual(all);
  expect(session.frame().sides[0]!.nodes.map(({ isStale }) => isStale)).toEqual([true, false, false, false, false]);
  session.seek(2.5e9);
  expect([outcomes(session), verdictOf(session, "linearizable")]).toEqual([["wrote 1"], "unknown"]);
  session.seek(6e9);
  expect(outcomes(session)).toEqual(all);
});

test("a write whose only replica is down is not lost, but it is once that disk is erased", () => {
  const start = [isolateFirst, call("write", 0)];
  const heal: Action = { type: "partition", groups: [] };
  expect(verdictOf(played([register], ...start, { type: "crash", slot: 0 }, heal), "writes.lost")).toBe("unknown");
  const erased = played([register], ...start, { type: "wipe", slot: 0 }, heal);
  expect(verdictOf(erased, "writes.lost")).toBe("fail");
  const { result } = run(scenarioFrom(erased.export()[0]!.source, { name: "live", seed: undefined }));
  expect([result.verdict, result.metrics["writes.lost"]]).toEqual(["fail", 1]);
});

test.each([
  [raft, [1, 0, 0, 0, 0], "n1 reaches only 1 of 5 nodes, and a majority is 3."],
  // Five nodes tolerate one Byzantine node, so two quorums must share two nodes.
  [{ protocol: "hotstuff" }, [0, 0, 0, 1, 1], "c1 reaches only 3 of 5 nodes, and a quorum is 4."],
  [
    { protocol: "quorum-store", options: { N: 5, W: "ALL" } },
    [0, 0, 0, 0, 1],
    "n1 reaches 4 of them, and W=ALL needs 5.",
  ],
])("a write that %j cannot complete says how many nodes it reached", (setup, groups, why) => {
  const { steps } = played([setup], { type: "partition", groups }, call("write", 0)).frame();
  expect(steps.findLast((step) => step.outcomes)!.outcomes![0]!.why).toContain(why);
});

test("a read that is declined before the first election says why", () => {
  const { steps } = played([{ ...raft, options: { electionTimeout: "20s..30s" } }], call("read", 0)).frame();
  const { why } = steps.findLast((step) => step.outcomes)!.outcomes![0]!;
  expect(why).toContain("n1 (follower) cannot serve the request, and knows no node that can.");
});

test("a comparison across regions names the sides that were not tuned for them", () => {
  const regions = { nodes: { us: 2, eu: 1 }, network: { zones: { "us-eu": "90ms" } } };
  const tuned = { ...regions, ...raft, options: { electionTimeout: "1s..2s" } };
  const setups = [tuned, { ...regions, protocol: "viewstamped" }];
  expect(caveatsOf(played(setups).frame().sides, setups)).toEqual([
    "The default options of viewstamped may not suit these latencies.",
  ]);
});

test("links that cross at their midpoints have their latencies apart", () => {
  const nodes = layOut([0, 0, 0, 0], 600, 500).nodes;
  const diagonals = [0, 1].map((from) => [from, from + 2, 1e8] as const);
  const [a, b] = placeLatencies(diagonals, nodes, [], 1);
  expect(Math.abs(a!.y - b!.y)).toBeGreaterThan(11);
});

test("the story says when an action had no effect", () => {
  const fire: Action = { type: "fire", side: 0, slot: 0, timer: "gossip", key: "" };
  const { steps } = played([register], fire, { type: "crash", slot: 0 }, fire).frame();
  expect(steps.map(({ text }) => text.endsWith("(no effect)"))).toEqual([false, false, true]);
});

test("a key is compared only among its replicas", () => {
  const { nodes } = played([{ protocol: "quorum-store", options: { N: 3 } }], call("write", 0)).frame().sides[0]!;
  expect(nodes.filter(({ value }) => value === "k1 = 1")).toHaveLength(3);
  expect(nodes.filter(({ isStale }) => isStale)).toEqual([]);
});

test("a comparison states a trade-off only if each side is better at something", () => {
  const said = (...actions: Action[]) => tradeOff(played([raft, register], ...actions).frame().sides);
  expect(said()).toBeUndefined();
  expect(said(isolateFirst, call("write", 1), call("read", 0))).toMatch(
    /^The trade-off: lww-register .* stale data; raft/,
  );
  expect(said({ type: "skew", slot: 0 }, call("write", 0), call("write", 1))).toMatch(
    /^The trade-off: lww-register lost .* responded in 10\.5ms on average; raft took/,
  );
});

test("a comparison names what differs beside the protocol", () => {
  const caveats = (...setups: Setup[]) => caveatsOf(played(setups).frame().sides, setups).join(" ");
  expect(caveats(raft, register)).toBe("");
  expect(caveats(raft, { version: 1, protocol: "abd", network: { latency: "1ms" } })).toMatch(
    /differ in network.*clients of abd/,
  );
});

test("a redirect to another region costs a round trip to it", () => {
  const network = { latency: "30ms", zones: { eu: "1ms", us: "1ms", ap: "1ms" } };
  const setup = { ...raft, nodes: { eu: 1, us: 1, ap: 1 }, network };
  const follower = played([setup])
    .frame()
    .sides[0]!.nodes.findIndex(({ role }) => role === "follower");
  // 2 ms for the redirect, 60 ms to the leader and back, and 60 ms for its round of heartbeats.
  expect(played([setup], call("read", follower)).frame().steps.at(-1)!.outcomes![0]!.why).toContain("122ms");
});

const consensus = ["raft", "multi-paxos", "viewstamped", "epaxos", "hotstuff", "abd"];

test.each(consensus)("no check ever fails on %s while its disks are intact", (protocol) => {
  const moves = fc.array(fc.tuple(fc.nat(8), fc.nat(100_000), fc.nat(150)), { minLength: 25, maxLength: 25 });
  const restarts = [0, 1, 2, 3, 4].map((slot): Action => ({ type: "restart", slot }));
  const property = fc.property(fc.noBias(moves), (all) => {
    const session = played([{ protocol }], call("write", 0));
    // Viewstamped Replication keeps its state in memory, so restarting a majority can cost it the quorum.
    const crashed = new Set<number>();
    const isDue = (name: string) => protocol === "viewstamped" && name === "quorum.lost.count" && crashed.size >= 3;
    const act = (action: Action): void => {
      session.act(action);
      if (action.type === "crash" || action.type === "restart") crashed.add(action.slot);
    };
    const wait = (ms: number): void => {
      session.advance(ms * 1e6);
      const { checks } = session.frame().sides[0]!;
      expect(checks.filter(({ verdict, name }) => verdict === "fail" && !isDue(name))).toEqual([]);
    };
    for (const [kind, choice, ms] of all) {
      const action = actionFor(session.frame(), kind, choice);
      if (action !== undefined && action.type !== "wipe") act(action);
      wait(ms);
    }
    for (const action of [...restarts, { type: "partition", groups: [] } as const]) act(action);
    for (let count = 0; count < 15; count += 1) wait(200);
  });
  fc.assert(property, { numRuns: cases(1), endOnFailure: true });
});

test("a recording with an arbitrary value in any field opens, or is refused as an input error", () => {
  const fields = fc.constantFrom("type", "at", "slot", "f", "key", "side", "nth", "now", "actions", "setups");
  const property = fc.property(fields, fc.jsonValue({ maxDepth: 1 }), (field, value) => {
    const valid = { setups: [register], actions: [{ ...call("write", 0), at: 1e6 }], now: 2e6 };
    const changed = field in valid ? { [field]: value } : { actions: [{ ...valid.actions[0], [field]: value }] };
    try {
      new LiveSession({ ...valid, ...changed } as Recording, () => protocols).frame();
    } catch (error) {
      expect(error).toBeInstanceOf(LiveError);
    }
  });
  fc.assert(property, { numRuns: cases(100) });
});

test("every node is on the stage, and on the island of its own partition only", () => {
  const size = fc.integer({ min: 200, max: 1500 });
  const property = fc.property(
    fc.array(fc.nat(5), { minLength: 1, maxLength: 15 }),
    size,
    size,
    (groups, width, height) => {
      const { nodes, islands } = layOut(groups, width, height);
      expect(nodes.filter(({ x, y }) => x > 0 && x < width && y > 0 && y < height)).toHaveLength(groups.length);
      const around = nodes.map((node) => islands.filter((one) => isOn(one, node)).map(({ group }) => group));
      expect(around).toEqual(groups.map((group) => [group]));
    },
  );
  fc.assert(property, { numRuns: cases(100) });
});

test("labels of any size stay on the stage, and clear of other nodes' labels", () => {
  const size = fc.integer({ min: 200, max: 1500 });
  const label = fc.record({ width: fc.integer({ min: 20, max: 150 }), height: fc.integer({ min: 14, max: 100 }) });
  const node = fc.record({ group: fc.nat(3), below: label, above: label });
  const property = fc.property(fc.array(node, { minLength: 1, maxLength: 15 }), size, size, (all, width, height) => {
    const footprints = all.map(({ below, above }) => [
      DISC,
      { x: 0, y: 30 + below.height / 2, ...below },
      { x: 0, y: -30 - above.height / 2, ...above },
    ]);
    const groups = all.map(({ group }) => group);
    const { nodes, zoom } = layOut(groups, width, height, footprints);
    const boxes = boxesAt(nodes, footprints, zoom);
    const stage = { x: width / 2, y: height / 2, width, height };
    const isOnStage = (box: typeof stage): boolean =>
      2 * Math.abs(box.x - stage.x) + box.width < width + 1 && 2 * Math.abs(box.y - stage.y) + box.height < height + 1;
    expect(boxes.filter((box) => !isOnStage(box))).toEqual([]);
    expect(boxes.filter((a) => boxes.some((b) => a !== b && overlap(a, b) > 0.01))).toEqual([]);
  });
  fc.assert(property, { numRuns: cases(100) });
});

test("a preset's cluster says that it has datagrams", () => {
  const notesOf = (protocol: string) => transportNotes(played([{ protocol }]).frame().sides);
  expect([notesOf("etcd"), notesOf("raft")]).toEqual([[expect.stringContaining("Datagrams replace TCP")], []]);
});

test("a write that a leader accepted before it stepped down has an unknown outcome", () => {
  const session = played([raft]);
  const nodes = () => session.frame().sides[0]!.nodes;
  const leader = nodes().findIndex(({ role }) => role === "leader");
  const follower = nodes().findIndex(({ role }) => role === "follower");
  // The isolated follower raises its term, and deposes the leader when it returns.
  session.act({ type: "partition", groups: nodes().map((_, slot) => Number(slot === follower)) });
  session.advance(1e9);
  session.act({ type: "partition", groups: [0, 0, 0, 0, 0] });
  session.act(call("write", leader));
  session.advance(1e9);
  session.act(
    call(
      "read",
      nodes().findIndex(({ role }) => role === "leader"),
    ),
  );
  session.advance(1e9);

  const [write, read] = session.frame().steps.flatMap((step) => step.outcomes ?? []);
  expect(read!.text).toBe("read 1");
  expect(write).toMatchObject({
    text: expect.stringMatching(/^had an unknown outcome after \S+ \(declined\)$/),
    why: `n${leader + 1} stepped down before it could answer. The client cannot tell whether it took effect.`,
  });
});
