import { expect, test } from "vitest";
import { logs } from "../../sim/export/logs/lines.ts";
import { otlp } from "../../sim/export/otlp.ts";
import { SpanBuilder } from "../../sim/export/spans/builder.ts";
import { Ids, type Span } from "../../sim/export/spans/span.ts";
import { zipkin } from "../../sim/export/zipkin.ts";
import type { Trace } from "../../sim/trace/decode.ts";
import { jsonLines, KAFKA, options, queue, RAFT, record, textOf } from "./traces.ts";
import { ciPackages } from "../ci-packages.ts";

const CONVENTIONS = "@opentelemetry/semantic-conventions/incubating";
const raft = record(RAFT);
const jobs = record(queue(2));

function spansOf(trace: Trace) {
  const spans: Span[] = [];
  const builder = new SpanBuilder(trace.header, (span) => spans.push(span));
  trace.forEach(builder);
  builder.finish();
  return spans;
}

test("each operation is a trace, with a span for each attempt and for the handlers on other nodes", () => {
  const spans = spansOf(raft.trace);
  const byId = new Map(spans.map((span) => [span.id, span]));
  expect(byId.size).toBe(spans.length);
  const roots = spans.filter(({ parent }) => parent === undefined);
  expect(roots.map(({ id }) => id).sort()).toEqual(
    raft
      .of("invoke")
      .map(({ id }) => id)
      .sort(),
  );
  for (const span of spans.filter(({ parent }) => parent !== undefined)) {
    expect(byId.get(span.parent!)!.root).toBe(span.root);
    expect(span.startNs).toBeGreaterThanOrEqual(byId.get(span.parent!)!.startNs);
  }
  const attempts = spans.filter(({ attributes }) => "splitbrain.attempt" in attributes);
  expect(attempts.length).toBe(raft.of("send").filter(({ node }) => node >= 3).length);
  expect(attempts.length).toBeGreaterThan(roots.length);
  for (const ok of raft.of("ok"))
    expect(roots.find(({ attributes }) => attributes["splitbrain.operation"] === ok.operation)!.endNs).toBe(ok.time);
  expect(spans.some(({ name, kind }) => name === "AppendEntries" && kind === "server")).toBe(true);
});

test("a dequeue links to the enqueue of its value", () => {
  const spans = spansOf(record(queue(0)).trace);
  const dequeues = spans.filter(
    (span) => span.name === "dequeue" && /\d/.test(`${span.attributes["splitbrain.result"]}`),
  );
  expect(dequeues.length).toBeGreaterThan(3);
  for (const { links, attributes } of dequeues) {
    const values = links.map((link) => spans.find(({ id }) => id === link)!.attributes["splitbrain.argument"]);
    expect(values).toEqual([attributes["splitbrain.result"]]);
  }
});

test.each([
  ["process", "enqueue", () => jobs],
  ["poll", "send", () => record(KAFKA)],
])("a %s span links to the producer's %s", (consumer, producer, run) => {
  const spans = spansOf(run().trace);
  const links = spans.filter(({ name }) => name === consumer).flatMap((span) => span.links);
  expect(links.length).toBeGreaterThan(3);
  expect(new Set(links.map((link) => spans.find(({ id }) => id === link)!.name))).toEqual(new Set([producer]));
});

/** Leaves out default values, as protobuf's JSON mapping may, and reads integers in either of their forms. */
const normalized = (value: unknown) =>
  JSON.parse(JSON.stringify(value), (key, field) => {
    if (key === "intValue") return Number(field);
    return key === "flags" || ((key.startsWith("dropped") || key === "code") && field === 0) ? undefined : field;
  });

test.for([raft, jobs])("OTLP equals what the official encoder writes for the same spans %#", ({ trace }, { skip }) => {
  const load = ciPackages({ skip });
  const { JsonTraceSerializer } = load("@opentelemetry/otlp-transformer");
  const { resourceFromAttributes } = load("@opentelemetry/resources");
  const { SpanKind, SpanStatusCode } = load("@opentelemetry/api");
  const conventions = load(CONVENTIONS);
  const ids = new Ids(trace.footer.digest);
  const time = (ns: number) => [options.startMs / 1000 + Math.floor(ns / 1e9), ns % 1e9];
  const context = (root: number, id: number) => ({ traceId: ids.trace(root), spanId: ids.span(id), traceFlags: 1 });
  const resources = [...trace.header.nodes, ...trace.header.clients].map((name) =>
    resourceFromAttributes({
      [conventions.ATTR_SERVICE_NAME]: name,
      [conventions.ATTR_SERVICE_NAMESPACE]: trace.header.scenario,
      [conventions.ATTR_SERVICE_INSTANCE_ID]: name,
      "splitbrain.seed": trace.header.seed,
    }),
  );
  const spans = spansOf(trace).map((span) => ({
    name: span.name,
    kind: SpanKind[span.kind.toUpperCase() as "CLIENT"],
    spanContext: () => context(span.root, span.id),
    parentSpanContext: span.parent === undefined ? undefined : context(span.root, span.parent),
    startTime: time(span.startNs),
    endTime: time(span.endNs),
    attributes: span.attributes,
    events: span.events.map((event) => ({ ...event, time: time(event.timeNs) })),
    links: span.links.map((root) => ({ context: context(root, root) })),
    status:
      span.error === undefined ? { code: SpanStatusCode.UNSET } : { code: SpanStatusCode.ERROR, message: span.error },
    resource: resources[span.node],
    instrumentationScope: { name: "splitbrain", version: trace.header.program },
  }));
  const requests = jsonLines(textOf(otlp(trace, options)));
  expect(requests.length).toBe(Math.ceil(spans.length / 512));
  requests.forEach((request, index) => {
    const official = JsonTraceSerializer.serializeRequest(spans.slice(index * 512, (index + 1) * 512) as never);
    const expected = JSON.parse(Buffer.from(official!).toString());
    expect(normalized(request)).toEqual(normalized(expected));
  });
});

test("every attribute outside our namespace is a semantic convention", (context) => {
  const conventions = ciPackages(context)(CONVENTIONS);
  const known = Object.entries(conventions).flatMap(([name, value]) => (name.startsWith("ATTR_") ? [value] : []));
  const used = new Set(
    [raft, jobs].flatMap(({ trace }) => spansOf(trace)).flatMap((span) => Object.keys(span.attributes)),
  );
  expect([...used].filter((name) => !name.startsWith("splitbrain.") && !known.includes(name as never))).toEqual([]);
});

test("Zipkin spans follow zipkin2-api.yaml", () => {
  const spans = JSON.parse(textOf(zipkin(raft.trace, options)));
  expect(spans.length).toBe(spansOf(raft.trace).length);
  for (const span of spans) {
    expect(`${span.traceId} ${span.id} ${span.parentId ?? span.id}`).toMatch(/^[\da-f]{32} [\da-f]{16} [\da-f]{16}$/);
    expect([undefined, "CLIENT", "SERVER", "PRODUCER", "CONSUMER"]).toContain(span.kind);
    expect(span.name).toBe(span.name.toLowerCase());
    expect(Number.isInteger(span.duration) && span.duration >= 1).toBe(true);
    expect(span.timestamp).toBe(
      options.startMs * 1000 + Math.floor(raft.events[span.tags["splitbrain.event"]]!.time / 1000),
    );
    expect(Object.values(span.tags).every((value) => typeof value === "string")).toBe(true);
  }
});

test("log lines are in time order, report each election, and name spans that exist", () => {
  const lines = jsonLines(textOf(logs(raft.trace, options)));
  const spans = new Set(
    JSON.parse(textOf(zipkin(raft.trace, options))).map((span: any) => `${span.traceId} ${span.id}`),
  );
  const traced = lines.filter((line) => "trace_id" in line);
  expect(traced.length).toBeGreaterThan(raft.of("invoke").length);
  expect(traced.filter((line) => !spans.has(`${line.trace_id} ${line.span_id}`))).toEqual([]);
  expect(lines.map(({ time }) => time)).toEqual(lines.map(({ time }) => time).sort());
  expect(lines.find(({ name }) => name === "crash")).toMatchObject({
    level: "error",
    time: "2030-05-06T00:00:01.000000000Z",
  });
  const won = raft.of("emit").filter(({ name }) => name === "election.won");
  expect(lines.filter(({ message }) => message === "became leader").map(({ fields }) => fields)).toEqual(
    won.map(({ data }) => data),
  );
});

test("a workflow is one trace, through its retries, its dead letter and its redrive", () => {
  const { trace } = record(`
protocol: workflow
nodes: [server, worker-1, payment]
options: { steps: { wait: { sleep: 1s }, pay: { service: payment, startToClose: 5s, retry: { maximumAttempts: 2 } } } }
duration: 20s
workload: { clients: 1, script: [{ at: 1s, client: c1, start: k1 }, { at: 2s, client: c1, start: k1 }] }
faults: [{ at: 0s, for: 10s, crash: payment }, { at: 12s, redrive: all, to: server }]
expect: { invariants: true }`);
  const spans = spansOf(trace).filter(({ attributes }) => "workflow.id" in attributes);
  const traces = [...new Set(spans.map(({ root }) => root))].map((root) =>
    spans
      .filter((span) => span.root === root)
      .toSorted((a, b) => a.id - b.id)
      .map(({ name, error }) => (error === undefined ? name : `${name}: ${error}`)),
  );
  const failed = ["activity pay", "attempt pay", "attempt pay"].map((name) => `${name}: payment is unreachable`);
  const expected = ["workflow: dead-lettered", "timer wait", ...failed, "workflow", "activity pay", "attempt pay"];
  expect(traces).toEqual([expected, expected]);
});
