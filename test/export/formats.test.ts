import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readForm } from "../../sim/check/import/edn.ts";
import { JepsenEvents } from "../../sim/check/import/jepsen.ts";
import { jepsen } from "../../sim/export/jepsen.ts";
import { logs } from "../../sim/export/logs/lines.ts";
import { parquet } from "../../sim/export/parquet.node.ts";
import { perfetto } from "../../sim/export/perfetto.ts";
import { Recent } from "../../sim/export/recent.ts";
import { shiviz } from "../../sim/export/shiviz.ts";
import { emptyFolder } from "../cli/cli.ts";
import { KAFKA, options, queue, RAFT, record, textOf } from "./traces.ts";
import { ciPackages } from "../ci-packages.ts";

const raft = record(RAFT);

test("Perfetto slices never overlap, and each delivery is a flow between two slices", () => {
  const { traceEvents, otherData } = JSON.parse(textOf(perfetto(raft.trace, options)));
  const of = (ph: string): any[] => traceEvents.filter((event: any) => event.ph === ph);
  expect(otherData.scenario).toBe('a "quoted" \\ name');
  expect(of("M").flatMap(({ name, args }) => (name === "process_name" ? [args.name] : []))).toEqual(
    expect.arrayContaining(["n1", "n3", "c2"]),
  );
  const [slices, ends] = [of("X"), new Map<number, number>()];
  for (const { pid, ts, dur } of slices) {
    expect(ts).toBeGreaterThanOrEqual((ends.get(pid) ?? 0) - 1e-6);
    ends.set(pid, ts + dur);
  }
  const around = ({ pid, ts }: any) =>
    raft.events[slices.find((one) => one.pid === pid && one.ts < ts && ts < one.ts + one.dur).args.event]!;
  const starts = new Map(of("s").map((start) => [start.id, start]));
  expect([starts.size, of("f").length]).toEqual([raft.of("deliver").length, raft.of("deliver").length]);
  for (const finish of of("f")) {
    const [send, deliver] = [around(starts.get(finish.id)), around(finish)];
    expect([send.kind, deliver.kind, send.peer, send.name]).toEqual(["send", "deliver", deliver.node, deliver.name]);
  }
  expect(of("b").map(({ id }) => id)).toEqual(of("e").map(({ id }) => id));
});

test("ShiViz clocks count each host's events from 1, and merge only clocks of logged events", () => {
  const text = textOf(shiviz(raft.trace, options));
  const [parser, delimiter] = text.split("\n", 2);
  expect(delimiter).toBe("");
  const hosts = new Map<string, any[]>();
  let deliveries = 0;
  for (const { groups } of text.matchAll(new RegExp(`^${parser}$`, "gm"))) {
    const { host, event } = groups as any;
    const own = hosts.get(host) ?? [];
    const clock = JSON.parse(groups!["clock"]!);
    const expected = { ...own.at(-1), [host]: own.length + 1 };
    const sender = /^(\w+)→\w+ \S+ arrives$/.exec(event)?.[1];
    const sent = sender === undefined ? {} : hosts.get(sender)![clock[sender] - 1];
    for (const name in sent) expected[name] = Math.max(expected[name] ?? 0, sent[name]);
    expect(clock).toEqual(expected);
    hosts.set(host, [...own, clock]);
    if (sender !== undefined) deliveries += 1;
  }
  expect(deliveries).toBe(raft.of("deliver").length);
});

test.each([RAFT, RAFT.replace("read: 40, write: 30, cas: 30", "txn: 100"), queue(0), KAFKA])(
  "the Jepsen import reads back the run's history %#",
  (yaml) => {
    const { trace, history } = record(yaml);
    const read: unknown[] = [];
    const importer = new JepsenEvents({
      event: (event) => read.push(event),
      complain: (_, __, message) => expect.fail(message),
    });
    for (const line of textOf(jepsen(trace)).trimEnd().split("\n"))
      importer.take(readForm(line), 1, (_, message) => expect.fail(message));
    importer.end();
    expect(history.length).toBeGreaterThan(10);
    const isTxn = ({ f }: { f: string }) => f === "txn";
    // jepsen.tests.kafka invokes [[:send key message]], and completes it as [[:send key [offset message]]].
    const messages = new Map<number, unknown>();
    const expected = history.map(({ event: _, ...rest }) => {
      if (rest.f !== "send") return isTxn(rest) ? { ...rest, key: "" } : rest;
      if (rest.type === "invoke") messages.set(rest.process, rest.value);
      const message = messages.get(rest.process);
      return { ...rest, key: "", value: [["send", rest.key, rest.type === "ok" ? [rest.value, message] : message]] };
    });
    expect(read).toEqual(expected);
  },
);

test("DuckDB reads the Parquet tables and the logs", async (context) => {
  const { DuckDBInstance } = ciPackages(context)("@duckdb/node-api");
  const folder = emptyFolder();
  Array.from(parquet(raft.trace, options, folder));
  writeFileSync(join(folder, "logs.jsonl"), textOf(logs(raft.trace, options)));
  const database = await (
    await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false", threads: "1" })
  ).connect();
  const query = async (sql: string) =>
    (await database.runAndReadAll(sql.replaceAll("@", `${folder}/`))).getRows()[0]!.map(Number);
  const count = (kind: string) => raft.of(kind).length;
  expect(await query("select count(*), max(time_ns), epoch_ms(min(time)) from '@events.parquet'")).toEqual([
    raft.events.length,
    raft.events.at(-1)!.time,
    options.startMs,
  ]);
  expect(
    await query(
      "select count(*), count(latency_ns), count_if(outcome = 'dropped'), count(duplicate_of) from '@messages.parquet'",
    ),
  ).toEqual([count("send") + count("duplicate"), count("deliver"), count("drop"), count("duplicate")]);
  expect(await query("select count(*), count_if(outcome = 'ok') from '@operations.parquet'")).toEqual([
    count("invoke"),
    count("ok"),
  ]);
  expect(
    await query("select count(*) from '@operations.parquet' join '@logs.jsonl' using (trace_id) where name = 'invoke'"),
  ).toEqual([count("invoke")]);
});

test("a bounded map evicts its oldest entries, each once", () => {
  const evicted: number[] = [];
  const recent = new Recent<number, number>((value) => evicted.push(value));
  for (let key = 0; key < 160_000; key += 1) recent.set(key, key);
  expect([evicted.length, recent.get(99_999), recent.get(100_000)]).toEqual([100_000, undefined, 100_000]);
  recent.clear();
  expect(evicted.length === 160_000 && evicted.every((value, index) => value === index)).toBe(true);
});

test("Jepsen's sends and polls name a key alike", () => {
  const text = textOf(jepsen(record(KAFKA).trace));
  const sent = new Set([...text.matchAll(/\[:send (\S+) /g)].map(([, key]) => key));
  const polled = [...text.matchAll(/\[:poll \{([^\s}]+) /g)].map(([, key]) => key);

  expect(polled.length).toBeGreaterThan(0);
  expect(polled.filter((key) => !sent.has(key))).toEqual([]);
});
