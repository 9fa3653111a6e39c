/** Mechanisms follow causes alone, so the payloads and the protocols' rules check them independently. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faultLook } from "../../../sim/explain/figure/fault-look.ts";
import { mechanismSvg } from "../../../sim/explain/figure/mechanism/draw.ts";
import { FoldedAxis } from "../../../sim/explain/figure/mechanism/folds.ts";
import { kindsWhere } from "../../../sim/faults/kinds.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import { setDifferences } from "../../../viz/drawing/sets.ts";
import { Tale } from "../../../viz/model/narrative/tale.ts";
import { queryOfOperation } from "../../../viz/model/navigation/mechanisms.ts";
import { sharedColumns } from "../../../viz/panels/tables/logColumns.ts";
import { withAllLanes } from "../../../viz/panels/plot/outline.ts";
import { slow } from "../../cases.ts";
import { openTrace } from "../open.ts";
import { journeyTrace } from "./runs.ts";

const open = (name: string, source?: string) => openTrace(readTrace(journeyTrace(name, source)));

test.each([
  ["150ms..300ms", "2s", "4s"],
  ["1h..2h", "5h", "10h"],
])("with a timeout of %s, an election shows a majority, and folds its silence", (timeout, at, duration) => {
  const { run, desk, events } = open(
    "election",
    `version: 1
protocol: raft
nodes: 5
seed: 501
duration: ${duration}
options: { electionTimeout: ${timeout}, heartbeat: ${at === "2s" ? "50ms" : "10m"} }
network: { loss: 1% }
workload: { clients: 1, script: [{ at: 1s, client: c1, write: k }] }
faults: [{ at: ${at}, isolate: leader }]
expect: { invariants: true }`,
  );
  const event = run.story.elections[1]!;
  const mechanism = desk.mechanism({ event, operations: [] }, () => undefined)!;
  const votes = mechanism.messages.filter(
    ({ name, fate, events: [send, end] }) =>
      name === "RequestVoteReply" && fate === "delivered" && end <= event && Object(events[send]!.data).voteGranted,
  );
  expect(votes).toHaveLength(2);
  const missing = mechanism.messages.filter(({ role }) => role === "missing");
  expect([...new Set(missing.map(({ name, from }) => `${name} ${from}`))]).toEqual([
    `AppendEntries ${run.nodes[run.story.faults[0]!.nodes[0]!]}`,
  ]);

  const axis = new FoldedAxis(mechanism);
  const {
    timeNs,
    timers: [timer],
  } = mechanism;
  // The votes have room, but less than the longer silence before them.
  const widthOf = (fromNs: number, untilNs: number): number => axis.shareOf(untilNs) - axis.shareOf(fromNs);
  expect(widthOf(timer!.untilNs, timeNs)).toBeGreaterThan(0.2);
  expect(widthOf(timer!.untilNs, timeNs)).toBeLessThan(widthOf(timer!.fromNs, timer!.untilNs));
  for (const share of [0, 0.3, 0.7, 1]) expect(axis.shareOf(axis.timeAt(share))).toBeCloseTo(share);
  expect(
    new Tale([{ event, timeNs, text: "", axis }], 1e6).after(timer!.untilNs, 1_000),
    "a second into the votes",
  ).toBeLessThan(timeNs);
});

test("a replica's lane is stale from the write that it misses until the partition heals", () => {
  const { run, desk } = open("stale");
  const spans = desk.values("x").filter(({ node }) => node === 1);
  expect(spans.map(({ label, from }) => [label, Math.floor(run.timeOf(from) / 1e9)])).toEqual([
    ["x = old", 1],
    ["x = old, stale", 3],
    ["x = new", 5],
  ]);
});

test("play holds a log's rows on the entries that a step replaces", slow, () => {
  const { run, desk, events } = open("failover");
  const healed = events.find(({ kind }) => kind === "faultEnd")!.id;
  const want = { field: "log", top: "parting", rows: 6, node: undefined } as const;
  const { top, parting } = desk.shown({ ...want, event: healed }).open!;
  expect(parting).toBeGreaterThan(top);
  for (const event of [run.story.elections[0]!, run.count - 1]) {
    expect(desk.shown({ ...want, event }).open!.top).not.toBe(top);
    expect(desk.shown({ ...want, event, held: { event: healed } }).open!.top).toBe(top);
  }
});

test("logs share a column if their rows in view are equal, or they end at one index above them", () => {
  const log = (length: number, ...entries: string[]) => ({ type: "log", length, entries }) as const;
  const logs = [log(12, "a", "b"), log(40, "a", "b"), log(12, "a", "b"), log(12, "a", "c"), log(7), log(7), log(8)];
  const columns = sharedColumns([...logs.keys()], logs, 10, (node) => (node === 2 ? "leader" : "follower"));
  expect(columns).toEqual([[0, 1], [2], [3], [4, 5], [6]]);
});

test("a set is compared with what at least half have, without calling it behind", () => {
  expect(setDifferences([[1, 2], [1, 2], [1, 9], undefined], 5)).toEqual([
    undefined,
    undefined,
    "without 2; with 9",
    undefined,
  ]);
  expect(setDifferences([[1, 2, 3], [4]], 2)).toEqual(["without 4", "without 1, 2 and 1 more"]);
  expect(
    setDifferences(
      [
        [1, 2],
        [1, 2],
        [1, 9],
      ],
      0,
    ),
  ).toEqual([undefined, undefined, "differs in 2"]);
});

test("no two kinds of fault have the same words", () => {
  const words = kindsWhere(() => true).map((kind) => faultLook(kind, { groups: [["a"], ["b"]] }, ["a", "b"]).words);
  expect(words.filter((one, at) => words.indexOf(one) !== at || one.includes("undefined"))).toEqual([]);
});

/** SWIM has no clients. */
const withClients = Object.keys(protocols).filter((name) => name !== "gossip-swim");

test.each(withClients)("an operation of %s draws the messages that completed it", slow, (name) => {
  const { run, desk, events } = open(
    name,
    `version: 2\nprotocol: ${name}\nseed: 501\nduration: 12s\nworkload: { rate: 2/s }`,
  );
  const answered = [...run.operations.end.entries()].filter(
    ([, end]) => events[events[end]?.cause ?? -1]?.kind === "deliver",
  );
  expect(answered.length).toBeGreaterThan(0);
  for (const [at, end] of answered.slice(0, 5)) {
    const mechanism = desk.mechanism(queryOfOperation(run, run.operations.start[at]!)!, () => undefined)!;
    expect(mechanism.messages.map((one) => one.events[1])).toContain(events[end]!.cause);
    expect(mechanismSvg(withAllLanes(run), mechanism, "<b>", {})).not.toMatch(/NaN|Infinity|undefined|<b>/);
  }
});
