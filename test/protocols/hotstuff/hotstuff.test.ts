import { describe, expect, test } from "vitest";
import { hotStuff } from "../../../protocols/hotstuff/index.ts";
import { ms, type AnyProtocol } from "../../../sim/protocol.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { faultsFound } from "../running.ts";
import { startRun } from "../../runs.ts";

const write = (client: string, at = "10ms") => ({ at, client, write: "k1" });

/** Every message takes 1 ms, and the disk takes no time. */
function play(settings: object, protocol: AnyProtocol = hotStuff) {
  const text = JSON.stringify({
    version: 1,
    protocol: "hotstuff",
    nodes: 4,
    duration: "1s",
    network: { latency: "1ms" },
    disk: { write: "0s", sync: "0s" },
    workload: { clients: 1, script: [write("c1")] },
    ...settings,
  });
  const scenario = parseScenario(text, { file: "-", protocols: () => protocol, protocolNames: [] });
  const sends: { name: string; time: number }[] = [];
  const event = ({ kind, name, time }: TraceEvent) => void (kind === "send" && sends.push({ name, time }));
  const running = startRun(scenario, { sinks: [{ event }] });
  while (running.advance(Infinity));
  const { world } = running;
  return {
    ...running.finish(),
    sentAt: (type: string) => sends.filter(({ name }) => name === type).map(({ time }) => time),
    committed: (node: string): string[] => Object(world.node(world.endpoint(node)).show()).committed.slice(),
  };
}

test.each([4, 7, 10])("with %i nodes a view costs 2(n−1) messages, and followers commit after 7 delays", (nodes) => {
  const { sentAt, result } = play({ nodes });
  const proposals = sentAt("Propose");
  expect([...new Set(proposals)]).toEqual([11, 13, 15, 17].map(ms));
  expect(proposals.length + sentAt("Vote").length).toBe(4 * 2 * (nodes - 1));
  expect(sentAt("Result")).toEqual([ms(11 + 6), ...Array(nodes - 1).fill(ms(11 + 7))]);
  // The leader's earlier reply is not enough for the client.
  expect(result.metrics["latency.maxNs"]).toBe(ms(1 + 7 + 1));
});

test.each([
  [4, 3],
  [5, 4],
  [6, 4],
  [7, 5],
])("%i nodes commit with %i up, and not with fewer", (nodes, quorum) => {
  const completed = (up: number) => {
    const crash = Array.from({ length: nodes - up }, (_, at) => `n${at + 1}`);
    return play({ nodes, faults: [{ at: "0s", crash }] }).result.metrics["operations.ok"];
  };
  expect([completed(quorum), completed(quorum - 1)]).toEqual([1, 0]);
});

test("a quorum above the cluster size is an input error, and an unsafe one a warning", () => {
  expect(() => play({ options: { quorum: 5 } })).toThrow("`quorum` is 5, but the cluster size is 4");
  expect(play({ options: { quorum: 2 } }).result.warnings?.join()).toContain("need not share a correct node");
});

test("a join is an input error", () => {
  expect(() => play({ faults: [{ at: "0s", join: "n5" }] })).toThrow("hotstuff has a fixed membership");
});

describe("the cases of Diem's basic_twins_test.rs", () => {
  const withTwins = (twin: string[], partition?: string[][]) =>
    play({
      workload: { clients: 2, script: [write("c1"), write("c2")] },
      faults: [{ at: "0s", twin }, ...(partition === undefined ? [] : [{ at: "0s", partition }])],
    });

  test("a node and its twin count as one voter", () => {
    const { committed } = withTwins(
      ["n1"],
      [
        ["n1", "n1-twin", "n3"],
        ["n2", "n4"],
      ],
    );
    expect(["n1", "n1-twin", "n2", "n3", "n4"].flatMap(committed)).toEqual([]);
  });

  test("twins with the same inputs commit the same block, and do not equivocate", () => {
    const { committed, result } = withTwins(["n1"]);
    expect(committed("n1")[0]).toMatch(/^1\.1-/);
    expect(committed("n1-twin")).toEqual(committed("n1"));
    expect(result.metrics["twins.equivocations"]).toBe(0);
  });

  test("two twins fork the chain", () => {
    const { result } = withTwins(
      ["n1", "n2"],
      [
        ["n1", "n2", "n3", "c1"],
        ["n1-twin", "n2-twin", "n4", "c2"],
      ],
    );
    expect(faultsFound(result)).toContain("agreement");
    // Correct nodes receive two proposals in each of four views. The votes of n2 reach only n1.
    expect(result.metrics["twins.equivocations"]).toBe(4);
  });
});

test.each([
  [["n4"], null],
  [["n3", "n4"], 666],
])("if %j forge replies, a client reads %j", (liars, value) => {
  const Submit: typeof hotStuff.onMessage.Submit = (state, m, from, ctx) => {
    const lie = { type: "Result", sequence: m.command.sequence, result: { type: "ok", value: 666 } } as const;
    if (liars.includes(ctx.self)) for (const copy of [lie, lie]) ctx.send(from, copy);
    hotStuff.onMessage.Submit(state, m, from, ctx);
  };
  const workload = { clients: 1, script: [{ at: "10ms", client: "c1", read: "k1" }] };
  const { history } = play({ workload }, { ...hotStuff, onMessage: { ...hotStuff.onMessage, Submit } });
  expect(history.at(-1)).toMatchObject({ type: "ok", value });
});

test("a replica catches up with a busy leader in small pages", () => {
  const { committed, result } = play({
    duration: "200ms",
    options: { maxBlocks: 4 },
    workload: { clients: 1, think: "0s" },
    faults: [{ at: "0s", for: "100ms", crash: "n4" }],
  });
  expect(result.metrics["operations.ok"]).toBeGreaterThan(15);
  expect(committed("n4")).toEqual(committed("n3"));
});

test("the timeout grows until a slow network can commit", () => {
  const workload = { clients: 1, timeout: "9s", script: [write("c1")] };
  const { result } = play({ duration: "9s", options: { viewTimeout: "20ms" }, network: { latency: "50ms" }, workload });
  expect(result.metrics["operations.ok"]).toBe(1);
});

test("a single node commits nothing that its disk has not saved", () => {
  const { result } = play({
    nodes: 1,
    disk: { sync: "5ms" },
    workload: { clients: 2, script: [write("c1"), write("c2", "30ms")] },
    faults: [{ at: "12ms", for: "5ms", crash: "n1" }],
  });
  expect([faultsFound(result), result.metrics["operations.ok"]]).toEqual([[], 2]);
});
