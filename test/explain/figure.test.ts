// @module-tag extended
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { summaryOf } from "../../sim/diagnose/failure/summary.ts";
import { buildFigure } from "../../sim/explain/figure/build.ts";
import type {
  DescribedOperation,
  FigureFacts,
  FigureOperation,
  Mark,
  RunFigure,
} from "../../sim/explain/figure/model.ts";
import { differencesOf, harmSentence, tradeSentences } from "../../sim/explain/figure/sentences.ts";
import { comparisonDrawing, figureSvg } from "../../sim/explain/figure/svg.ts";
import { explainOperation } from "../../sim/explain/figure/why.ts";
import { lateEndsOf } from "../../sim/explain/figure/work.ts";
import { slow } from "../cases.ts";
import { run } from "../runs.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import type { TraceHeader } from "../../sim/trace/event.ts";
import { figureOf } from "../../viz/worker/figure.ts";
import { parse } from "../determinism/scenarios.ts";

function simulate(text: string) {
  const chunks: Uint8Array[] = [];
  const scenario = parse(`version: 1\n${text}`);
  const { result } = run(scenario, { write: (bytes) => void chunks.push(bytes) });
  const trace = readTrace(Buffer.concat(chunks));
  const protocol = protocols[trace.header.protocol];
  const summary = summaryOf(trace, result, { protocol, counterexample: () => [] });
  return { figure: figureOf(trace, result, summary, protocol, scenario.world.options), metrics: result.metrics };
}

const figureFrom = (text: string): RunFigure => simulate(text).figure;

function whyOf(figure: RunFigure, mark: Mark): Record<string, string> {
  return Object.fromEntries(
    explainOperation(
      figure,
      figure.operations.find((one) => one.mark === mark)!,
    ),
  );
}

test("across a partition, a read misses the other side's write, and the earlier of two writes is discarded", () => {
  const figure = figureFrom(`protocol: lww-register
nodes: 3
duration: 4s
faults: [{ at: 1s, for: 2s, isolate: n3 }]
workload:
  clients: 2
  script:
    - { at: 1500ms, client: c1, write: k, value: 1, to: n1 }
    - { at: 1800ms, client: c2, read: k, to: n3 }
    - { at: 2s, client: c2, write: k, value: 2, to: n3 }
expect: { invariants: true }`);
  expect(harmSentence(figure)).toBe("1 acknowledged write was discarded in conflicts. 1 read was stale.");
  expect(figure.rows.map(({ label, counts }) => [label, counts.stale, counts.discarded])).toEqual([
    ["via n3", 1, 0],
    ["via n1, n2", 0, 1],
  ]);
  expect(whyOf(figure, "stale").Why).toMatch(
    /^It missed c1's write k 1\. n1 acknowledged .* 1\.50\ds, but n3 answered/,
  );
  const titleOf = (fromNs: number, untilNs: number) =>
    /<title>(.*?)</.exec(figureSvg(figure, { range: { fromNs, untilNs } }))![1];
  expect(titleOf(1.7e9, 1.9e9)).toBe("1 read was stale.");
  expect(titleOf(1.4e9, 1.6e9)).toBe("1 acknowledged write was discarded in conflicts.");
  expect(harmSentence({ ...figure, isStalenessBound: true })).toContain("At least 1 read was stale.");
  expect(whyOf(figure, "stale").Faults).toMatch(/^n3 is isolated/);
  expect(whyOf(figure, "discarded").Why).toMatch(/^It lost to c2's write k 2, .* n3 acknowledged the winner at 2\.00/);
  expect(figure.steps.map(({ text }) => text)).toContain("n1 acknowledges c1's write k = 1, which loses a conflict");
});

const replicaSet = (w: string): RunFigure =>
  figureFrom(`protocol: replica-set
options: { w: ${w} }
nodes: 3
duration: 22s
workload: { clients: 1, rate: 5/s, keys: { count: 100000, distribution: sequential }, operations: { write: 1 }, from: 1s, until: 20s }
faults: [{ at: 3s, for: 15s, isolate: leader }]
expect: { writes.lost: ">= 0" }`);

test("a lost write names the primary that acknowledged it and its rollback, and a comparison names the trade", () => {
  const one = replicaSet("1");
  const [old, next] = one.spans.filter(({ type }) => type === "leads");
  // By construction: what the isolated primary acknowledged until it stepped down.
  const doomed = one.operations.filter(
    ({ answeredBy, fate, endNs }) =>
      answeredBy === old!.node && fate === "served" && endNs > 3e9 && endNs <= old!.untilNs,
  );
  expect(doomed.length).toBeGreaterThan(20);
  expect(one.operations.filter(({ mark }) => mark === "lost")).toEqual(doomed);
  expect(whyOf(one, "lost").Why).toMatch(
    new RegExp(
      `^${old!.node} acknowledged it at 3\\..*${next!.node} took over.*${old!.node} rolled back .* at (18|19|2\\d)`,
    ),
  );
  const [gained, paid] = tradeSentences(differencesOf(one, replicaSet("majority")));
  expect(gained).toContain(`0 lost writes instead of ${doomed.length}`);
  expect(paid).toMatch(/the median write takes/);
  expect(tradeSentences(differencesOf(one, one))).toEqual([expect.stringMatching(/^No clear difference/)]);
});

test("a request to a crashed member is not blamed on the majority that is lost while it waits", () => {
  const figure = figureFrom(`protocol: etcd
duration: 10s
workload: { rate: 10/s, from: 1s, until: 3s }
faults: [{ at: 1s, crash: n1 }, { at: 5s, crash: n2 }]
expect: { invariants: true }`);
  // Every operation had waited for at least two seconds when the second member crashed.
  const timedOut = figure.operations.filter(({ fate }) => fate === "timedOut");
  const whys = timedOut.map((one) => Object.fromEntries(explainOperation(figure, one)).Why);
  expect(whys).toContain("It was sent only to n1, which was down.");
  expect(whys.join(" ")).not.toContain("majority");
});

test("a step-down that the protocol reports itself is one step", () => {
  const { steps } = figureFrom(`protocol: raft
nodes: 3
options: { checkQuorum: true }
duration: 3s
workload: { rate: 10/s }
faults: [{ at: 1s, for: 1s, isolate: leader }]
expect: { invariants: true }`);
  expect(steps.filter(({ text, timeNs }) => text.includes("steps down") && timeNs < 2e9)).toHaveLength(1);
});

const HOSTILE = `</text><script>alert("&")</script>\u0000\ud800 `.repeat(40);

function crowdedFigure(): RunFigure {
  const nodes = Array.from({ length: 60 }, (_, at) => `${at}${HOSTILE}`);
  const period = (at: number) => ({ fromNs: at * 1e9, untilNs: at * 1e9 + 1e8 });
  const operations = Array.from({ length: 40_000 }, (_, id): DescribedOperation => {
    const sentNs = id * 25e6;
    const fate = (["served", "failed", "timedOut", "delayed", "timedOut"] as const)[id % 5]!;
    const endNs = sentNs + 10 ** (4 + ((id * 7919) % 601) / 100);
    return {
      id,
      endEvent: id,
      name: `op${id % 7}`,
      text: HOSTILE,
      key: "",
      client: "c1",
      sentNs,
      endNs,
      fate,
      attempts: [],
    };
  });
  const facts: FigureFacts = {
    endNs: 1e12,
    operations,
    losses: [],
    spans: Array.from({ length: 1_000 }, (_, at) => ({
      ...period(at),
      node: nodes[at % 60]!,
      type: "down",
      label: "down",
    })),
    faults: Array.from({ length: 1_000 }, (_, at) => ({ ...period(at), text: HOSTILE })),
    steps: Array.from({ length: 200 }, (_, event) => ({ event, timeNs: event * 5e9, kind: "event", text: HOSTILE })),
  };
  return buildFigure({ scenario: HOSTILE, protocol: "own", seed: 1, nodes } as unknown as TraceHeader, facts);
}

test(
  "a crowded figure and a comparison of two stay under 200 kB, group their nodes, and keep a user's text as text",
  slow,
  () => {
    const figure = crowdedFigure();
    const run = { figure, label: HOSTILE };
    for (const svg of [figureSvg(figure), comparisonDrawing([run, run], []).svg]) {
      expect(Buffer.byteLength(svg)).toBeLessThan(200_000);
      expect(new Set(svg.match(/(?<=<)\w+/g))).toEqual(new Set(["svg", "title", "desc", "rect", "path", "text"]));
      expect(svg.replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Cs}]|NaN|Infinity|undefined/u);
      expect(svg).toContain(">53 others<");
    }
    expect(figure.counts).toMatchObject({ served: 8_000, failed: 8_000, timedOut: 16_000, delayed: 8_000 });
  },
);

test("faults that overlap all keep their labels, and a long latency has a round tick", () => {
  const figure = figureFrom(`protocol: raft
nodes: 5
duration: 15s
workload: { rate: 2/s, timeout: 12s }
faults: [{ at: 1s, crash: n1 }, { at: 1s, pause: n2 }, { at: 1100ms, isolate: n3 }]
expect: { invariants: true }`);
  const svg = figureSvg({ ...figure, steps: [] });
  expect(figure.faults).toHaveLength(3);
  for (const { text } of figure.faults) expect(svg).toContain(`>${text}</text>`);
  expect(svg).toContain(">100s</text>");
  expect(svg).toMatch(/>Why no leader was elected from [^<]*No majority was reachable/);
});

test("a violation leads, names the sender of the message, and is not followed by reassurance", slow, () => {
  const text = readFileSync("scenarios/work-queue/worker-wakes-up.yaml", "utf8");
  const figure = figureFrom(text.replace(/^version: .*$/m, "").replace(/^duration: .*$/m, "duration: 32s"));
  const sender = /was handling Write from (c\d)\.$/.exec(figure.violation!)?.[1];
  // Only a worker that has just been paused can be late.
  expect(figure.steps.findLast(({ kind }) => kind === "fault")!.text).toContain(`${sender} is paused`);
  expect(figureSvg(figure)).not.toContain("operations were served");
});

test("with a short timeout, a job that waited under a second is drawn as late", () => {
  const { work } = figureFrom(`protocol: work-queue
options: { lease: 10ms, work: 1ms, wait: 5ms }
nodes: 2
duration: 900ms
network: { latency: 50us }
workload: { clients: 4, rate: 400/s, keys: 1, operations: { enqueue: 1, dequeue: 4 }, timeout: 20ms }
faults: [{ every: 150ms, between: [100ms, 700ms], for: 100ms, pause: all }]`);
  const waited = work!.items.filter(({ fate, sentNs, endNs }) => fate === "served" && endNs - sentNs > 100e6);
  expect(waited.map(({ mark }) => mark)).toContain("delayed");
});

test("a broker's bar names its partitions, or counts them if they are many", () => {
  const labelsWith = (partitions: number): string[] => {
    const { spans, endNs } = figureFrom(
      `protocol: kafka\noptions: { partitions: ${partitions} }\nduration: 2s\nworkload: { rate: 5/s }`,
    );
    return spans.flatMap(({ untilNs, label }) => (untilNs === endNs ? label : [])).sort();
  };
  expect(labelsWith(3)).toEqual([0, 1, 2].map((partition) => `leader, orders-${partition}`));
  expect(labelsWith(12)).toEqual(Array(3).fill("leader, 4 partitions"));
});

test("a transaction that aborts for a conflict is drawn as refused, with the protocol's reason", () => {
  const figure = figureFrom(`protocol: two-phase-commit
nodes: 3
duration: 4s
network: { latency: 5ms }
workload:
  script:
    - { at: 500ms, client: c2, write: k, value: 1, to: n1 }
    - { at: 502ms, client: c1, write: k, value: 2, to: n1 }
expect: { invariants: true }`);
  expect(harmSentence(figure)).toContain("1 of 2 operations were refused.");
  expect(whyOf(figure, "refused").Why).toContain(protocols["two-phase-commit"]!.refusals!["aborted"]);
  expect(figureSvg(figure)).toContain("Example (refused): c1: write k 2");
});

test("the figure says that clients stayed with a dead primary after the failover", () => {
  const figure = figureFrom(`protocol: redis-sentinel
options: { down-after-milliseconds: 2000 }
duration: 12s
workload: { rate: 5/s, timeout: 1s }
faults: [{ at: 3s, crash: primary }]
expect: { invariants: true }`);
  const svg = figureSvg(figure);
  expect(svg).toContain("It was sent only to database-1, which was down.");
  expect(svg).toMatch(/which was down, although database-[23] had taken over/);
});

test("of a long failure, the figure lists the steps just before the violation", () => {
  const steps = Array.from(
    { length: 40 },
    (_, at) => ({ event: at, timeNs: at, kind: "event", text: `(${at + 1})` }) as const,
  );
  const figure = { ...figureFrom("protocol: raft\nduration: 200ms\nexpect: { invariants: true }"), steps };
  const listed = (svg: string): number[] => [1, 39, 40].filter((step) => svg.includes(`>(${step})</text>`));
  expect(listed(figureSvg({ ...figure, violation: "" }))).toEqual([39, 40]);
  expect(listed(figureSvg(figure))).toEqual([1, 40]);
});

test("one failover is not counted as two leader changes", () => {
  const { steps } = figureFrom(`protocol: patroni
options: { ttl: 20, loop_wait: 5, retry_timeout: 5 }
duration: 26s
workload: { rate: 1/s }
faults: [{ at: 2s, crash: primary }]
expect: { invariants: true }`);
  expect(steps.map(({ text }) => text)).toEqual(
    expect.arrayContaining(["the leader lock expires", expect.stringMatching(/is promoted to primary$/)]),
  );
});

test("after Kafka's failover, the figure says that the producer still waits for the isolated leader", () => {
  const figure = figureFrom(`protocol: kafka
options: { brokerSessionTimeout: 3s, requestTimeout: 9s }
duration: 14s
workload: { rate: 5/s, from: 1s, until: 13s, timeout: 30s }
faults: [{ at: 2s, isolate: broker-1 }]
expect: { invariants: true }`);
  expect(figureSvg(figure)).toContain("still waits for broker-1, the former leader");
});

test("a counter's reads stay on their side's value while the total moves on", () => {
  const { values } = figureFrom(`protocol: crdt-pn-counter
nodes: 3
duration: 4s
faults: [{ at: 1s, for: 2s, isolate: n3 }]
workload:
  script:
    - { at: 1200ms, client: c1, increment: k, value: 5, to: n1 }
    - { at: 1400ms, client: c1, decrement: k, value: 2, to: n3 }
    - { at: 2s, client: c1, read: k, to: n1 }
    - { at: 2200ms, client: c1, read: k, to: n3 }
    - { at: 3900ms, client: c1, read: k, to: n3 }
expect: { invariants: true }`);
  expect(values!.sides.map(({ label, reads }) => `${label}: ${reads.map(({ value }) => value)}`)).toEqual([
    "via n3: -2,3",
    "via n1: 5",
  ]);
  expect(values!.written!.values.map(([, total]) => total)).toEqual([5, 3]);
});

test("the two writes that an isolated leader accepted are replaced after it returns", () => {
  const { steps, spans } = figureFrom(`protocol: raft
nodes: 3
duration: 3s
faults: [{ at: 1ms, fireTimer: { nodes: n1, timer: election } }, { at: 1s, for: 1s, isolate: n1 }]
workload:
  clients: 2
  timeout: 50ms
  script:
    - { at: 1010ms, client: c1, write: k, value: 1, to: n1 }
    - { at: 1020ms, client: c2, write: k, value: 2, to: n1 }
expect: { invariants: true }`);
  expect(steps.filter(({ text }) => text.startsWith("n1 replaces 2 log entries of term 1 "))).toHaveLength(1);
  expect(spans.some(({ type, term }) => type === "candidate" && term === 2)).toBe(true);
});

test("records wait while their only consumer is down, and the duplicates are those that the metric counts", () => {
  const text = `protocol: kafka
duration: 60s
workload: { clients: { producer: 1, consumer: 1 }, rate: 5/s, until: 12s }
faults: [{ at: 7900ms, for: 3s, crash: consumer-1 }]
expect: { invariants: true }`;
  const { figure, metrics } = simulate(text);
  const { items } = figure.work!;
  const during = items.filter(({ sentNs }) => sentNs > 7.9e9 && sentNs < 9.9e9);
  expect(new Set(during.map(({ mark, endNs }) => `${mark} ${endNs > 10.9e9}`))).toEqual(new Set(["delayed true"]));
  expect(metrics["records.duplicated.count"]).toBeGreaterThan(0);
  expect(items.filter(({ mark }) => mark === "duplicated")).toHaveLength(metrics["records.duplicated.count"]!);
});

test("late work is done only when no late or unfinished item is left", () => {
  const item = (mark: Mark, sentNs: number, endNs: number) => ({ mark, sentNs, endNs }) as FigureOperation;
  const items = [item("delayed", 0, 9), item("delayed", 2, 7), item("served", 8, 10), item("delayed", 20, 26)];
  expect(lateEndsOf(items)).toEqual([9, 26]);
  expect(lateEndsOf([...items, item("pending", 21, 40)])).toEqual([9]);
});

test("of two gaps without a leader that touch, the longer has the label, and the sentence names both crashes", () => {
  // The successor crashes just after its election, which leaves one node of three for 2.5s.
  const figure = figureFrom(`protocol: raft
duration: 8s
nodes: 3
workload: { rate: 50/s }
faults:
  - { at: 2s, crash: leader }
  - { when: election.won, nth: 2, after: 100us, for: 2500ms, crash: leader }`);
  expect(figure.leaderGaps).toHaveLength(2);
  expect(figureSvg(figure)).toMatch(/no new leader for 2\.\d+s/);
  expect(figure.stated!.text).toMatch(/while n\d( \(leader\))? and n\d( \(leader\))? were down/);
});
