import { expect, it } from "vitest";
import { describeEvent } from "../../../sim/explain/event.ts";
import { describeEmitted } from "../../../sim/explain/meaning.ts";
import { TraceEvent, type TraceHeader } from "../../../sim/trace/event.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { Palette } from "../../../viz/model/layout/palette.ts";
import { Run } from "../../../viz/model/run.ts";
import { outageLines, ruleLines } from "../../../viz/overviews/alerts.ts";
import type { ListRow } from "../../../viz/overviews/data.ts";
import { filtered, folded } from "../../../viz/overviews/list.ts";
import { Requests } from "../../../viz/overviews/requests.ts";
import { initialsOf } from "../../../viz/cluster/names.ts";
import { byKey, contentsOf } from "../../../viz/panels/eventContents.ts";
import { outcomeOfTrace } from "../../../viz/worker/outcome.ts";
import { overviewsOf } from "../../../viz/worker/overviews.ts";
import { traceOf } from "../../../viz/workerRun.ts";
import { lockWait } from "../lock-wait.ts";
import { openTrace } from "../open.ts";

async function open(source: string): Promise<Run> {
  const file = traceOf({ type: "run", scenario: "test", source, seed: 1 }, () => {});
  const trace = readTrace(new Uint8Array(await file.arrayBuffer()));
  const { data, desk } = openTrace(trace);
  const story = { ...data.story, outcome: outcomeOfTrace(trace.header, data.story.result!) };
  return new Run({ ...data, story, overviews: overviewsOf(trace, desk, data) });
}

const eventOf = (fields: Partial<TraceEvent>): TraceEvent => Object.assign(new TraceEvent(), fields);
const names = { nodes: ["api", "db"], clients: ["c1"] };

function requestsOf(...events: Partial<TraceEvent>[]): string[] {
  const requests = new Requests(names);
  events.forEach((fields, id) => requests.event(eventOf({ id, ...fields })));
  return requests.rows().map(({ who, text, result }) => `${who} ${text}${result === "" ? "" : ` => ${result}`}`);
}

/** A segment of connection 1, from the client if it is a request. */
function segment(name: string, message: number, seq: number, text: string): Partial<TraceEvent> {
  const [node, peer, port, fromPort] = name === "HTTP" ? [2, 0, 80, 4000] : [0, 2, 4000, 80];
  return { kind: "send", name, message, node, peer, data: { type: name, id: 1, seq, port, fromPort, text } };
}

const arrival = (message: number): Partial<TraceEvent> => ({ kind: "deliver", message });
const journal = (data: object): Partial<TraceEvent> => ({ kind: "write", name: "fs", node: 0, data });

it("shows write skew as two transactions that read both keys and write one each", async () => {
  const run = await open(bundledScenarios["sharded-transactions/write-skew"]!);
  const { name, keys, cycle, transactions } = run.overviews.anomaly!;
  expect([run.overviewTabs[0], name, keys]).toEqual(["(anomaly)", "G2-item (write skew)", ["k1", "k2"]]);
  const inCycle = transactions.filter((one) => cycle.some(({ from }) => from === one.name));
  const verbs = inCycle.map(({ steps }) => steps.map((ofKey) => ofKey.map(({ text }) => text.split(" ")[0]).join()));
  expect(verbs.sort()).toEqual([
    ["read", "read,wrote"],
    ["read,wrote", "read"],
  ]);

  const colours = new Palette(run).families.map(({ color }) => color);
  expect(run.typesBetweenNodes().length).toBeGreaterThan(colours.length);
  expect(new Set(colours).size).toBe(colours.length);
});

it("gives Kafka's clients lanes, with a consumer that joins late and the rebalance that it starts", async () => {
  const run = await open(bundledScenarios["kafka/more-consumers-more-lag"]!);
  const lane = (name: string) => run.clientLanes.find(({ endpoint }) => run.endpoints[endpoint] === name)!;
  expect(lane("producer-1").rebalances).toEqual([]);
  const [before, after] = lane("consumer-3").spans;
  expect([before!.status, after!.status, run.timeOf(after!.from)]).toEqual(["not joined", "up", 12e9]);
  const rebalance = lane("consumer-1").rebalances.find(({ from }) => from > after!.from)!;
  expect(rebalance.reason).toContain("consumer-3");
  const owned = run.clientLanes.map(({ spans }) => spans.findLast(({ from }) => from < after!.from)!.label);
  expect(owned.filter((label) => label !== "").sort()).toEqual(["orders-0", "orders-1"]);
  expect(run.partitionLeaders.map(({ label }) => label).sort()).toEqual(["orders-0", "orders-1"]);
});

it("leads with a missed outage, and counts the violated limit although no event shows it", async () => {
  const run = await open(bundledScenarios["alerts/dead-consumer"]!);
  const alerts = run.story.result!.alerts!;
  expect(run.overviewTabs[0]).toBe("(alerts)");
  const caught = { ...alerts.outages[0]!, fromNs: 0, detection: { alert: "Other", afterNs: 0 } };
  const lines = outageLines({ ...alerts, outages: [caught, ...alerts.outages] });
  expect(lines.map(({ grade }) => grade)).toEqual(["missed", "caught"]);
  expect(lines[0]!.alerts).toBe("No alert fired.");
  expect(ruleLines(alerts)).toEqual([{ name: "ConsumerLag", status: "never fired", isSuspect: true }]);
  expect(run.overviews.rules!["ConsumerLag"]).toMatch(/^lag_seconds > 3 for 1s\nwhere lag_seconds = max\(/);
  expect(run.jumpsTo("violation")).toHaveLength(1);
});

it("pairs requests with responses, and tells a lost request from a lost response", () => {
  const post = 'POST /pay HTTP/1.1\r\nHost: api\r\n\r\n{"id":1}';
  const created = "HTTP/1.1 201 Created\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n";
  const [request, response] = [segment("HTTP", 1, 1, post), segment("HTTPResponse", 3, 1, created)];
  const retransmitted = [request, segment("HTTP", 2, 1, post), arrival(2)];
  const row = 'c1→api POST /pay {"id":1} =>';
  expect(requestsOf(request)).toEqual([`${row} never arrived`]);
  expect(requestsOf(...retransmitted)).toEqual([`${row} no response`]);
  expect(requestsOf(...retransmitted, response)).toEqual([`${row} 201 Created ok (response lost)`]);
  expect(requestsOf(...retransmitted, response, arrival(3))).toEqual([`${row} 201 Created ok`]);
});

it("names files by their paths, also after their directory is renamed", () => {
  const rows = requestsOf(
    journal({ op: "create", path: "/tmp/new/log", inode: 7 }),
    journal({ op: "rename", path: "/tmp/new", to: "/data" }),
    journal({ op: "write", inode: 7, at: 0, base64: btoa("\0\x01\x02") }),
    journal({ op: "base", path: "/app/state.json" }),
    journal({ op: "fsync", inode: 3 }),
  );
  expect(rows.slice(2)).toEqual(["api writes to /data/log: 3 bytes", "api calls fsync on /app/state.json"]);
});

it("folds polls but not the statements of a race, and filters by whole keys", () => {
  const row = (who: string, text: string, kind: ListRow["kind"] = "request"): ListRow => {
    return { event: 0, kind, who, text, result: "", isFailed: false };
  };
  const polls = [
    row("w1", "poll"),
    row("w2", "poll"),
    row("w1", "poll"),
    row("w1", "crashes", "fault"),
    row("w2", "poll"),
  ];
  expect(folded(polls, 0, 1, 9).map(({ count }) => count)).toEqual([2, 1, 1, 1]);
  const race = [row("api (1)", "SELECT"), row("api (2)", "SELECT"), row("api (1)", "COMMIT"), row("api (1)", "SELECT")];
  expect(folded(race, 3, -1, 9)).toHaveLength(4);
  const keyed = [row("c1", "read k1"), row("c1", "read k12"), polls[3]!];
  expect(filtered(keyed, "k1")).toEqual([keyed[0], keyed[2]]);
  expect(filtered(keyed, "(")).toEqual([keyed[2]]);
});

it("joins a statement with its BEGIN, its lock wait and its late reply", () => {
  expect(requestsOf(...lockWait())).toEqual([
    "api (2)→db BEGIN; UPDATE t => waited for an uncommitted row behind api (1), then UPDATE 1",
    "api (1)→db COMMIT => COMMIT (reply lost)",
  ]);
});

it("shows statements, flags and changed keys in place of raw fields", () => {
  const query = { type: "SQLQuery", port: 5432, fromPort: 4000, base64: btoa("Q\0\0\0\x0bCOMMIT\0") };
  expect(contentsOf(eventOf({ kind: "send", name: "SQLQuery" }), query, "")).toBe("COMMIT");
  expect(contentsOf(eventOf({ kind: "fault", name: "crash" }), { nodes: ["db"], did: true }, "")).toBeUndefined();
  const vote = eventOf({ kind: "send", name: "Vote", node: 0, peer: 1, data: { term: 2, isGranted: false } });
  expect(describeEvent(vote, names)).toBe("api→db Vote term 2 (not granted)");
  const change = { node: 0, field: "jobs", before: { a: 1, b: 2 }, after: { a: 1, b: 3 }, log: undefined };
  expect(byKey(change)).toEqual([{ ...change, field: "jobs.b", before: 2, after: 3 }]);
});

it("does not abbreviate a node as a client or as another node", () => {
  const all = ["controller-1", "payments", "postgres", "broker-1", "broker-2", "consumer-1"];
  expect(all.slice(0, 4).map((name) => initialsOf(name, all))).toEqual(["ctl1", "pa", "po", "b1"]);
});

it("does not make the emitter the subject of an event about another node", () => {
  const header = { nodes: ["n1", "n2", "n3"], clients: [] } as unknown as TraceHeader;
  const caption = (elected: string, leader: string): string =>
    describeEmitted({ name: "elected", node: 0, data: { leader } }, header, { meanings: { elected } });
  expect(caption("A node leads.", "n3")).toBe("n1 reports that n3 leads");
  expect(caption("A node leads.", "n1")).toBe("n1 leads");
  expect(caption("A node votes for another.", "n3")).toBe("n1 votes for another (leader n3)");
});
