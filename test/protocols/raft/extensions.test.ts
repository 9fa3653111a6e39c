/** Snapshots, membership changes, reads and flow control, in whole runs. */
import { describe, expect, it } from "vitest";
import { Log, protocols, raftWith, run, SortedMap } from "../../../sim/library.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { run as runWithSinks } from "../../runs.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { Fold } from "../../trace/fold.ts";

/** Runs a scenario, and returns its result, its messages and protocol events, and what the nodes show at the end. */
function observe(scenario: object, protocol: AnyProtocol = protocols["raft"]!) {
  const defaults = { version: 1, protocol: "raft", nodes: 3, duration: "3s", network: { latency: "2ms" } };
  const workload = { clients: 2, rate: "40/s", until: "2s" };
  const text = JSON.stringify({ ...defaults, workload, expect: { converged: { within: "900ms" } }, ...scenario });
  const parsed = parseScenario(text, { file: "test", protocols: () => protocol, protocolNames: ["raft"] });
  const chunks: Uint8Array[] = [];
  const { result } = runWithSinks(parsed, { write: (bytes) => void chunks.push(bytes.slice()) });
  const state = new Fold(parsed.world.nodes.length);
  const events: Pick<TraceEvent, "kind" | "name" | "node" | "peer" | "time" | "data">[] = [];
  readTrace(Buffer.concat(chunks)).forEach({
    event: ({ kind, name, node, peer, time, data }) => void events.push({ kind, name, node, peer, time, data }),
    annotation: (annotation) => state.annotation(annotation),
  });
  const of = (kind: string, name: string) =>
    events.filter((event) => event.kind === kind && event.name === name) as ((typeof events)[0] & { data: any })[];
  return { result, of, shown: state.nodes.map(({ shown }) => shown as any) };
}

const leads = { at: "400ms", transfer: "n1" };

describe("snapshots", () => {
  it("carry every kind of field of a custom state machine", () => {
    const machine = raftWith({
      boot: () => ({
        total: 0,
        log: Log.of<number>(),
        sessions: {} as Record<string, number>,
        list: [] as number[],
        map: SortedMap.of<number, number>(),
      }),
      apply: {
        write(state, { client, value }, { index }) {
          state.total += 1;
          state.log = state.log.append(index).compact(state.log.length - 3);
          state.sessions[client] = index;
          state.list.push(index);
          state.map = state.map.set(index, value as number);
        },
      },
    });
    const faults = [leads, { at: "500ms", for: "1s", crash: "n3" }, { at: "1800ms", for: "50ms", crash: "n2" }];
    const { result, of } = observe({ options: { snapshotEvery: 10, snapshotChunk: 7 }, faults }, machine);
    expect(result.verdict).toBe("pass");
    expect(of("emit", "snapshot.installed").map(({ node }) => node)).toContain(2);
  });

  it("hold the replies of a session with hundreds of open operations", () => {
    const { result, of } = observe({
      options: { snapshotEvery: 300, replication: "batched", preVote: true },
      workload: {
        clients: 1,
        rate: [{ for: "1s", rate: "20/s" }, { rate: "4000/s" }],
        operations: { write: 1 },
        until: "1100ms",
      },
      faults: [
        leads,
        { at: "500ms", for: "1s", crash: "n3" },
        { at: "1s", for: "150ms", block: { from: "all", to: "c1" } },
      ],
    });
    expect(result.verdict).toBe("pass");
    const items = of("send", "InstallSnapshot").flatMap(({ data }) => data.items);
    expect(items.find(([field, key]) => field === "sessions" && key === "c1")[2].replies.length).toBeGreaterThan(200);
  });

  it("resume after the follower restarts in the middle of a transfer", () => {
    const { result, of } = observe({
      options: { snapshotChunk: 1, preVote: true },
      workload: { clients: 1, rate: "100/s", keys: { count: 40 }, operations: { write: 1 }, until: "1200ms" },
      faults: [
        leads,
        { at: "500ms", for: "1s", crash: "n3" },
        { at: "1400ms", snapshot: "n1" },
        { at: "1600ms", for: "100ms", crash: "n3" },
      ],
      expect: { converged: { within: "1s" } },
    });
    expect(result.verdict).toBe("pass");
    const offsets = of("send", "InstallSnapshot").map(({ data }) => data.offset);
    const [atRestart] = of("send", "InstallSnapshot").filter(({ time }) => time > 1.7e9);
    expect(atRestart!.data.offset).toBeGreaterThan(0);
    expect(offsets).toEqual(offsets.toSorted((a, b) => a - b));
  });

  it("leave the trailing entries in the log, as the trace shows", () => {
    const { shown } = observe({ options: { snapshotEvery: 10, snapshotTrailing: 4 } });
    for (const { log, snapshot } of shown) {
      expect(log.base).toBe(snapshot - 5);
      expect(log.length - snapshot).toBeLessThan(10);
    }
  });
});

describe("membership changes", () => {
  const join = { at: "500ms", join: ["n4", "n5"] };
  const steps = (membership: string) => {
    const reconfigure = { at: "600ms", reconfigure: { add: ["n4", "n5"], remove: ["n1", "n2"] } };
    const { result, of, shown } = observe({ options: { membership }, faults: [leads, join, reconfigure] });
    expect(result.verdict).toBe("pass");
    expect([shown[0].role, shown[1].role]).toEqual(["nonMember", "nonMember"]);
    const names = of("emit", "configuration.committed").map(({ data }) => [data.oldVoters, data.voters, data.learners]);
    return names.map((sets) => sets.map((nodes) => nodes.join("").replaceAll("n", "")).join("|"));
  };

  it("go through learners and a joint configuration", () =>
    expect(steps("joint")).toEqual(["|123|45", "123|345|", "|345|"]));

  it("go one server at a time, and remove the leader last", () =>
    expect(steps("single")).toEqual(["|123|45", "|1234|5", "|12345|", "|1345|", "|345|"]));

  it("notify a removed node through a follower, if it does not know the leader", () => {
    const faults = [
      leads,
      join,
      { at: "550ms", for: "1s", isolate: "n3" },
      { at: "600ms", reconfigure: { add: "n4", remove: "n3" } },
      { at: "1100ms", transfer: "n4" },
    ];
    const { result, shown } = observe({ faults });
    expect([result.verdict, shown[2].role, shown[3].role]).toEqual(["pass", "nonMember", "leader"]);
  });

  it("let a removed node return if it has its data", () => {
    const faults = [leads, { at: "600ms", reconfigure: { remove: "n3" } }, { at: "1s", reconfigure: { add: "n3" } }];
    const { result, shown } = observe({ faults });
    expect([result.verdict, shown[2].role, shown[2].voters]).toEqual(["pass", "follower", ["n1", "n2", "n3"]]);
  });

  const wipe = [
    { at: "500ms", reconfigure: { remove: "n3" } },
    { at: "600ms", for: "10ms", crash: "n3", lose: "disk" },
  ];
  it.each([
    ["n4 is not a learner", [join], { promote: "n4" }],
    ["n2 is already a voter", [], { addLearner: "n2" }],
    ["the last voter cannot be removed", [], { reconfigure: { remove: "all" } }],
    ["n2 cannot be both added and removed", [], { reconfigure: { add: "n2", remove: "n2" } }],
    ["n4 is not a voter", [join], { transfer: "n4" }],
    ["n4 did not catch up in time", [join, { at: "550ms", crash: "n4" }], { reconfigure: { add: "n4" } }],
    ["n3 was a voter and has lost its data", wipe, { addLearner: "n3" }],
  ])("are refused: %s", (error, before, command) => {
    const { result } = observe({ duration: "5s", faults: [leads, ...before, { at: "700ms", ...command }] });
    expect(JSON.stringify(result.faults.at(-1))).toContain(error);
  });
});

describe("reads and flow control", () => {
  it("a lease saves the round of heartbeats", () => {
    const workload = { clients: 1, rate: "40/s", operations: { read: 1 }, from: "1s", until: "2s" };
    const median = (reads: string) => observe({ options: { reads }, workload }).result.metrics["latency.p50Ns"];
    // Two hops of 2 ms to the leader and back, and two more to a follower.
    expect([median("lease"), median("readIndex")]).toEqual([4e6, 8e6]);
  });

  it("the drift that breaks leases does not break ReadIndex, and leases survive the partition without it", () => {
    for (const set of [{ "options.reads": "readIndex" }, { "faults.0.skew.drift": "-1ppm" }] as const) {
      const result = run("raft/lease-clock-drift", { set: { ...set, "expect.linearizable": "true" } as never });
      expect(result.verdict).toBe("pass");
    }
  });

  it("followers serve reads without redirecting", () => {
    const workload = { clients: 2, rate: "40/s", operations: { read: 1 }, target: "any", from: "1s", until: "2s" };
    const { result, of } = observe({ options: { followerReads: true }, workload });
    expect(result.metrics["operations.redirects"]).toBe(0);
    expect(of("send", "ReadIndex").length).toBeGreaterThan(10);
  });

  it("a window bounds what is sent to a follower that does not answer, whose lag grows", () => {
    const { of, result } = observe({
      options: { maxInflight: 3, preVote: true },
      workload: { clients: 1, rate: "100/s", arrivals: "regular", operations: { write: 1 }, from: "1s", until: "2s" },
      faults: [leads, { at: "900ms", for: "1300ms", crash: "n3" }],
      duration: "3500ms",
    });
    const sent = of("send", "AppendEntries").filter(({ peer, time }) => peer === 2 && time > 0.9e9 && time < 2.2e9);
    expect(sent.filter(({ data }) => data.entries.length > 0)).toHaveLength(3);
    expect(result.verdict).toBe("pass");
    // After its restart the follower has applied nothing, so it can also lack the two no-ops.
    expect(result.metrics["follower.lag.max"]! - result.metrics["operations.ok"]!).toBeOneOf([0, 1, 2]);
  });

  it("an idle session expires, and its client can continue", () => {
    const workload = { clients: 1, think: "300ms", operations: { write: 1 }, from: "500ms", until: "2s" };
    const { result, of } = observe({ options: { sessionTimeout: "100ms" }, workload });
    expect(result.metrics["operations.ok"]).toBe(result.metrics["operations.invoked"]);
    expect(of("emit", "session.expired")).toHaveLength(result.metrics["operations.ok"]! - 1);
  });
});
