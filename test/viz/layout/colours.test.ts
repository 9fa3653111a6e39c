import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run as runScenario } from "../../runs.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { readTrace, type Trace } from "../../../sim/trace/decode.ts";
import { commonGround } from "../../../viz/worker/sameChecks.ts";
import { runNames } from "../../../viz/compare/settings.ts";
import { statesOf } from "../../../viz/drawing/copies.ts";
import { Desk } from "../../../viz/model/indexing/desk.ts";
import { conflictsAt, conflictsWithCommitted, newestLeader } from "../../../viz/model/layout/conflicts.ts";
import { parseLayout } from "../../../viz/panes/layout.ts";
import { figureOf } from "../../../viz/worker/figure.ts";
import { zoneLatenciesOf } from "../../../viz/worker/zones.ts";
import { parse } from "../../determinism/scenarios.ts";
import { openTrace } from "../open.ts";

function traceOf(text: string): Trace {
  const chunks: Uint8Array[] = [];
  runScenario(parse(text), { write: (bytes) => void chunks.push(bytes) });
  return readTrace(Buffer.concat(chunks));
}

const split = (settings: string): string => `version: 1
nodes: 3
duration: 4s
workload: { clients: 3, rate: 40/s, keys: { count: 1 }, operations: { read: 50, write: 50 }, target: sticky, until: 2s }
faults: [{ at: 500ms, for: 1s, partition: [[n1, c1], rest] }]
${settings}`;

test("in Figure 8, the entries that are marked are exactly those that the new leader goes on to overwrite", () => {
  const { run, desk } = openTrace(traceOf(bundledScenarios["raft/figure-8"]!));
  const logsAt = (event: number) => desk.shown({ event, field: "log", top: 0, rows: 200, node: undefined }).open!;
  const elected = run.story.elections.at(-1)!;
  const [then, last] = [logsAt(elected), logsAt(run.count - 1)];
  const leader = newestLeader(run, "log", elected);
  const entry = ({ of }: typeof then, node: number, at: number): string | undefined =>
    of[node]?.type === "log" ? JSON.stringify(of[node].entries[at]) : undefined;
  const rows = Array.from({ length: 100 }, (_, at) => at);
  const overwritten = rows.map((at) =>
    run.nodes.map((_, node) => entry(then, node, at) !== undefined && entry(then, node, at) !== entry(last, node, at)),
  );
  expect(overwritten).toContainEqual([true, true, true, false, false]);
  expect(rows.map((at) => conflictsAt(at, then, leader))).toEqual(overwritten);
});

test("an old primary that restarts in its old role is not the newest leader", () => {
  const { run } = openTrace(
    traceOf(`{ version: 1, protocol: primary-backup, roles: { controller: 3, database: 2 }, duration: 4s,
    options: { replication: asynchronous, deadAfter: 500ms }, faults: [{ at: 1s, for: 2s, crash: database-1 }] }`),
  );
  const leaders = [0.9e9, 2.9e9, 3.9e9].map((timeNs) => run.nodes[newestLeader(run, "log", run.eventAt(timeNs))!.node]);
  expect(leaders).toEqual(["database-1", "database-2", "database-2"]);
});

test("the entry that was committed first is preferred to a later leader's, even once that is committed too", () => {
  const entries = [{ term: 5 }, { term: 5 }, { term: 6 }, undefined];
  expect(conflictsWithCommitted(1, entries, [1, 2, 1, 1])).toEqual([false, false, true, false]);
  expect(conflictsWithCommitted(1, entries, [1, 2, 2, 1])).toEqual([false, false, true, false]);
  expect(conflictsWithCommitted(1, entries, [1, 1, 1, 1])).toBeUndefined();
});

test("without a leader, the majority's entry is not preferred", () => {
  const of = ["x", "x", "y"].map((entry) => ({ type: "log", length: 1, entries: [entry] }) as const);
  expect(conflictsAt(0, { of, top: 0, parting: 0 }, undefined)).toEqual([true, true, true]);
});

test("the older version is stale even if most replicas have it, and a former replica is not compared", () => {
  const held = [{ stamp: 1 }, { stamp: 1 }, { stamp: 2 }, { stamp: 3 }, undefined];
  const states = statesOf({ field: "items", version: "stamp" }, held, [true, true, true, false, true]);
  expect(states).toEqual(["older", "older", "newest", "foreign", "none"]);
});

test.each([
  ["quorum-store", "6", 3],
  ["causal-store", "{ eu: 2, us: 2 }", 2],
])("at rest, each key of %s is current on its replicas and not compared elsewhere", (protocol, nodes, replicas) => {
  const trace =
    traceOf(`{ version: 1, protocol: ${protocol}, nodes: ${nodes}, duration: 1s, expect: { invariants: true },
    workload: { clients: 2, rate: 60/s, keys: { count: 2 }, operations: { write: 100 }, until: 500ms } }`);
  const { index, run } = openTrace(trace);
  const want = { event: run.count - 1, field: undefined, top: 0, rows: 0, node: undefined, key: "k1" };
  const { drawing } = new Desk(trace, index, {}, protocols[protocol]).shown(want);
  const compared = drawing!.nodes.map(({ copy }) => copy!.state).filter((state) => state !== "foreign");
  expect(compared).toEqual(Array.from({ length: replicas }, () => "newest"));
});

test.each(["quorum-store", "quorum-store-siblings"])("a fallback of %s shows its copy, and whose it is", (protocol) => {
  const trace = traceOf(`{ version: 2, protocol: ${protocol}, nodes: 4, duration: 5s, expect: { invariants: true },
    options: { quorum: sloppy, W: 3 }, faults: [{ at: 1s, crash: n1 }],
    workload: { script: [{ at: 4s, client: c1, to: n4, write: x, value: 7 }] } }`);
  const { index, run } = openTrace(trace);
  const want = { event: run.count - 1, field: undefined, top: 0, rows: 0, node: undefined, key: "x" };
  const { drawing } = new Desk(trace, index, {}, protocols[protocol]).shown(want);
  expect(drawing!.nodes[2]!.copy).toEqual({ state: "foreign", values: ["7"], keptFor: ["n1"] });
});

test("a read is marked stale if its value was overwritten before it began", () => {
  const trace = traceOf(split("protocol: lww-register"));
  const { events } = openTrace(trace);
  const done = events
    .filter(({ kind }) => kind === "ok")
    .map((end) => ({ end, begin: events.find((one) => one.kind === "invoke" && one.operation === end.operation)! }));
  const writes = done.filter(({ begin }) => begin.name === "write");
  const stale = done.filter(({ begin, end }) => {
    const written = writes.find((write) => write.begin.data === end.data)?.end.id ?? -1;
    return begin.name === "read" && writes.some((write) => write.begin.id > written && write.end.id < begin.id);
  });
  expect(stale.length).toBeGreaterThan(3);
  expect(figureOf(trace, undefined, undefined, undefined).staleEvents).toEqual(stale.map(({ end }) => end.id));
});

test("each side of a comparison gets the other's checks, and is named by what differs", () => {
  const checks = "expect: { linearizable: true, converged: off }";
  const raft = traceOf(split(`protocol: raft\n${checks}`));
  const register = traceOf(split("protocol: lww-register\nexpect: { converged: { within: 1s } }"));
  const { added, differences } = commonGround(raft, register);
  expect(added).toMatchObject({
    a: [{ name: "converged", status: "pass" }],
    b: [{ name: "linearizable", status: "fail" }],
  });
  expect(differences).toEqual([{ path: "protocol", a: "raft", b: "lww-register" }]);
  const tuned = traceOf(split(`protocol: raft\noptions: { preVote: true }\n${checks}`));
  expect(runNames(commonGround(raft, tuned).differences)).toEqual(["preVote=unset", "preVote=true"]);
});

test("latencies between zones come from the scenario, also without its protocol", () => {
  const { header } = traceOf(`{ version: 1, protocol: raft, nodes: { eu: { a: 1, b: 1 }, us: 1 }, duration: 10ms,
    network: { latency: 1ms, zones: { eu-us: 30ms..50ms } } }`);
  expect(zoneLatenciesOf({ ...header, protocol: "./mine.ts" })).toEqual([
    { a: "eu-a", b: "eu-b", medianNs: 1e6 },
    { a: "eu-a", b: "us", medianNs: 40e6 },
    { a: "eu-b", b: "us", medianNs: 40e6 },
  ]);
});

test("a damaged stored layout is ignored, and its sizes are limited", () => {
  for (const text of [null, "{", "null", "7", '{"open":"timeline","sizes":"x"}'])
    expect(parseLayout(text)).toEqual({ open: [], sizes: {} });
  expect(parseLayout('{"open":["details","x"],"sizes":{"side":900}}')).toEqual({
    open: ["details"],
    sizes: { side: 75 },
  });
});
