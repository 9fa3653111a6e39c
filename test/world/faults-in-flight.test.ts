import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";

const fire = (at: string, timer = "election") => ({ at, fireTimer: { nodes: "n1", timer } });

/** The fate of each vote request. It leaves after a sync of 1 ms and travels 10 ms; no timer is due before 150 ms. */
function requests(faults: readonly object[], fifo = false): string[] {
  const file = { version: 1, protocol: "raft", duration: "100ms", network: { latency: "10ms", fifo }, faults };
  const seen: string[] = [];
  const event = ({ kind, name, node, time }: TraceEvent): void => {
    if (name === "RequestVote" && kind !== "send") seen.push(`${kind} n${node + 1} ${time / 1e6}`);
  };
  const context = { file: "test.yaml", protocols: (name: string) => protocols[name], protocolNames: ["raft"] };
  run(parseScenario(JSON.stringify(file), context), { sinks: [{ event }] });
  return seen;
}

test("a timer fires early, unless its node is paused", () => {
  expect(requests([fire("10ms")])).toEqual(["deliver n2 21", "deliver n3 21"]);
  expect(requests([{ at: "5ms", for: "10ms", pause: "n1" }, fire("10ms")])).toEqual([]);
});

test("`nth` drops one of two messages on a link", () => {
  const drop = { at: "15ms", dropMessage: { from: "n1", to: "n2", nth: 2 } };
  expect(requests([fire("10ms"), fire("12ms"), drop])).toEqual([
    "drop n2 15",
    "deliver n2 21",
    "deliver n3 21",
    "deliver n3 23",
  ]);
});

test("a delayed datagram is overtaken, and a delayed message on a connection holds back the next", () => {
  const faults = [
    fire("10ms"),
    fire("12ms"),
    { at: "15ms", delayMessage: { from: "n1", to: "n2", nth: 1, by: "50ms" } },
  ];
  const toSecond = (fifo: boolean) => requests(faults, fifo).filter((line) => line.includes("n2"));
  expect(toSecond(false)).toEqual(["deliver n2 23", "deliver n2 71"]);
  expect(toSecond(true)).toEqual(["deliver n2 71", "deliver n2 71"]);
});

test("a misspelt timer or message is an input error", () => {
  expect(() => requests([fire("10ms", "elction")])).toThrow(/no timer `elction`/);
  expect(() => requests([{ at: "1ms", dropMessage: { from: "n1", to: "n2", message: "Vot" } }])).toThrow(
    /no message `Vot`/,
  );
});
