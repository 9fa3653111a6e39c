/** Retransmission and recovery: a node that is behind catches up, and the repair does not overload the cluster. */
import { describe, expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";

function play(settings: object) {
  const text = JSON.stringify({ version: 1, nodes: 3, network: { latency: "1ms" }, ...settings });
  const scenario = parseScenario(text, { file: "-", protocols: (name) => protocols[name], protocolNames: [] });
  const sent: string[] = [];
  const event = (one: TraceEvent) => void (one.kind === "send" && sent.push(one.name));
  const { result } = run(scenario, { sinks: [{ event }] });
  return { result, sent };
}

const count = (sent: readonly string[], type: string): number => sent.filter((one) => one === type).length;

/** Concurrent writes to different keys. */
const burst = (clients: number, step: object) => ({
  clients,
  timeout: "10s",
  retry: { after: "10s" },
  script: Array.from({ length: clients }, (_, at) => ({ client: `c${at + 1}`, write: `k${at + 1}`, ...step })),
});

describe("Multi-Paxos, on lossless links with a round trip of four heartbeats", () => {
  const settings = {
    version: 1,
    protocol: "multi-paxos",
    duration: "6s",
    options: { heartbeat: "50ms", electionTimeout: "1s..2s" },
    network: { latency: "100ms" },
    workload: burst(10, { at: "3s" }),
    expect: { converged: { within: "1s" } },
  };

  test("sends each proposal once to each follower", () => {
    const { result, sent } = play(settings);
    expect([result.metrics["operations.ok"], count(sent, "Accept")]).toEqual([10, 2 * 10]);
  });

  test("sends a follower the values that it missed once", () => {
    const { result, sent } = play({ ...settings, faults: [{ at: "2.9s", for: "1s", crash: "follower" }] });
    expect([result.verdict, count(sent, "Chosen")]).toEqual(["pass", 1]);
  });
});

test("EPaxos recovers the backlog of a crashed coordinator, eight instances at a time on each node", () => {
  const { sent } = play({
    version: 1,
    protocol: "epaxos",
    duration: "2s",
    options: { recoveryTimeout: "300ms..301ms" },
    network: { latency: "10ms" },
    disk: { write: "0s", sync: "0s" },
    workload: burst(30, { at: "100ms", to: "n1" }),
    faults: [{ at: "125ms", crash: "n1" }],
  });
  const [survivors, peers] = [2, 2];
  expect(count(sent.slice(0, sent.indexOf("RecoverOK")), "Recover")).toBe(8 * survivors * peers);
  expect(count(sent, "Commit")).toBeGreaterThanOrEqual(30 * peers);
});

test("an EPaxos node takes no new command while one of its own waits for its recovery to start", () => {
  const workload = burst(11, { at: "100ms", to: "n2" });
  // The nine instances of n2 take all eight places for recoveries on n1, and cannot finish without a quorum.
  Object.assign(workload.script[9]!, { at: "200ms", to: "n1" });
  Object.assign(workload.script[10]!, { at: "600ms", to: "n1" });
  const { sent } = play({
    version: 1,
    protocol: "epaxos",
    duration: "601.5ms",
    options: { recoveryTimeout: "300ms..301ms", retransmitTimeout: "10s" },
    disk: { write: "0s", sync: "0s" },
    workload,
    faults: [{ at: "102.5ms", crash: ["n2", "n3"] }],
  });
  const [proposals, peers] = [9 + 1, 2];
  expect(count(sent, "PreAccept")).toBe(proposals * peers);
});

test("a preferred HotStuff leader that misses the replies to its takeover learns of its term", () => {
  const { result, sent } = play({
    version: 1,
    protocol: "hotstuff",
    nodes: 4,
    duration: "5s",
    options: { preferredLeader: "n4" },
    workload: { clients: 1, script: ["100ms", "3s"].map((at) => ({ at, client: "c1", write: "k1" })) },
    faults: [
      { at: "0s", for: "1s", crash: "n4" },
      { when: "sent(TakeOver)", for: "100ms", block: { from: ["n1", "n2", "n3"], to: "n4" } },
      // Too few replicas see the second write for a timeout to start another term.
      { at: "1s", block: { from: "c1", to: ["n1", "n2", "n3"] } },
    ],
  });
  expect(sent).toContain("TakeOver");
  expect(result.metrics["operations.ok"]).toBe(2);
});
