/** Where the presets' readers find settings, and what they report about the rest. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { cellsOf } from "../../../sim/campaign/sweep/matrix.ts";
import { verdictSentence } from "../../../sim/cli/run/verdict.ts";
import { run } from "../../runs.ts";
import { load } from "../../../sim/scenario/load.ts";
import { entriesOf } from "../../../sim/configuration/files.ts";
import { FileProblem } from "../../../sim/configuration/formats/text.ts";
import { systemsOf } from "../../../sim/scenario/presets/recognize.ts";
import { cases, slow } from "../../cases.ts";
import { expectInSchema, schema } from "../../cli/result-schema.ts";
import { loadPreset } from "./support.ts";
import { FILES, SECRET } from "./configurations.ts";

const withFile = (preset: string, file: string, others = {}, more = "", version = 1) =>
  loadPreset(preset, `options: { properties: file }\n${more}`, { file, ...others }, {}, version);

/** `NAME=VALUE@LINE` of the settings from files, and `TYPE NAME@LINE` of the findings. */
function summaryOf({ configuration }: ReturnType<typeof withFile>): string[] {
  expectInSchema(configuration, schema.properties.configuration);
  const { settings, findings } = configuration!;
  return [
    ...settings.flatMap(({ name, value, line }) => (line === undefined ? [] : `${name}=${value}@${line}`)),
    ...findings.map((one) => `${one.type}${"name" in one ? ` ${one.name}` : ""}@${one.line}`),
  ].sort();
}

test.each(FILES)("%s is read with its lines, also from Windows", (_, preset, text, read) => {
  for (const saved of [text, `\uFEFF${text.replaceAll("\n", "\r\n")}\r\n`]) {
    const scenario = withFile(preset, saved);
    expect(summaryOf(scenario)).toEqual(read);
    expect(JSON.stringify([scenario.source, scenario.warnings, scenario.configuration])).not.toContain(SECRET);
  }
});

test.each([
  ["patroni", "tags:\n  nofailover: ${NOFAILOVER}"],
  ["patroni", "maximum_lag_on_failover: 16MB"],
  ["patroni", "maximum_lag_on_failover: -1"],
  ["redis-sentinel", "repl-diskless-sync-delay {{ delay }}"],
  ["redis-sentinel", "replica-priority $PRIORITY"],
  ["mongodb", "rs.initiate({ members: [{ host: 'a', votes: count }, { host: 'b' }] })"],
])("%s keeps the default for `%s`, with a warning", (preset, text) => {
  const { warnings, configuration } = withFile(preset, text);
  expect(warnings).toContainEqual(expect.stringContaining("its default is used"));
  expect(configuration!.settings.filter(({ isDefault }) => !isDefault)).toEqual([]);
});

test("a pasted file may have Markdown's fences, and an error names tabs as the cause", () => {
  expect(summaryOf(withFile("patroni", "```yaml\nttl: 40\n```\n"))).toEqual(["ttl=40@2"]);
  expect(() => withFile("patroni", "bootstrap:\n\tdcs:\n\t\tttl: 40")).toThrow("tabs");
});

test("an include overrides the lines before it, and is found beside its file", () => {
  const { configuration } = loadPreset("redis-sentinel", "options: { properties: conf/a }", {
    "conf/a": "appendonly yes\ninclude more/b\nappendfsync no\ninclude ../../outside",
    "conf/more/b": "appendfsync always\nappendonly no",
    "../outside": "save 1 1",
  });
  expect(configuration!.settings.filter(({ file }) => file !== undefined)).toMatchObject([
    { name: "appendonly", value: false, file: "conf/more/b", line: 2 },
    { name: "appendfsync", value: "no", file: "conf/a", line: 3 },
  ]);
  expect(configuration!.findings).toEqual([{ type: "include", name: "../../outside", file: "conf/a", line: 4 }]);
});

// As systemd.exec(5) and the Compose specification order them.
test.each([
  ["[Service]\nEnvironmentFile=env\nEnvironment=ETCD_SNAPSHOT_COUNT=1", 2],
  ["[Service]\nExecStart=/bin/etcd --snapshot-count=1\nEnvironmentFile=env", 1],
  ["services:\n  a:\n    environment: [ETCD_SNAPSHOT_COUNT=1]\n    env_file: env", 1],
])("an environment file has its precedence in %j", (text, count) => {
  expect(withFile("etcd", text, { env: "ETCD_SNAPSHOT_COUNT=2" }).world.options).toHaveProperty(
    "snapshot-count",
    count,
  );
});

test.each([
  ["cassandra", "kind: CassandraDatacenter\nspec: { size: 6, racks: [{ name: a }, { name: b }] }", 6],
  ["cassandra", "spec: { cassandra: { datacenters: [{ size: 5 }] } }", 5],
  ["mongodb", "architecture: standalone\nreplicaCount: 2", 1],
])("%s takes its size from %j", (preset, text, size) => {
  expect(withFile(preset, text, {}, "", 2).world.nodes).toHaveLength(size);
});

test("the limits cover includes, their cycles and aliases", slow, () => {
  const half = `#${"-".repeat(300_000)}\n`;
  const doubling = Object.fromEntries(
    Array.from({ length: 30 }, (_, at) => [`f${at}`, `include f${at + 1}\ninclude f${at + 1}`]),
  );
  const aliases = Array.from({ length: 40 }, (_, at) => `a${at + 1}: &a${at + 1} { <<: [*a${at}, *a${at}] }`);
  expect(() => withFile("redis-sentinel", "include b", { b: "include ./file" })).toThrow("includes itself");
  expect(() => withFile("redis-sentinel", `${half}include b`, { b: half })).toThrow("500 kB");
  expect(() => withFile("redis-sentinel", "include f0", doubling)).toThrow("more than 5000");
  expect(() => withFile("etcd", ["a0: &a0 { b: 1 }", ...aliases].join("\n"))).not.toThrow();
  const nested = Array.from({ length: 40 }, (_, at) => `a${at + 1}: &a${at + 1} { x: *a${at}, y: *a${at} }`);
  expect(() => withFile("etcd", ["a0: &a0 { b: 1 }", ...nested].join("\n"))).toThrow("more than 5000");
});

test("a complete list of members decides the size only in version 2, and only without `nodes`", () => {
  const list = "ETCD_INITIAL_CLUSTER=a=http://a:2380,a=http://a:7001,b=http://b:2380";
  const scenarios = [
    withFile("etcd", list),
    withFile("etcd", list, {}, "", 2),
    withFile("etcd", list, {}, "nodes: 5", 2),
  ];
  expect(scenarios.map(({ world }) => world.nodes.length)).toEqual([3, 2, 5]);
  expect(scenarios.map(({ configuration }) => configuration!.findings)).toMatchObject([
    [{ type: "size", count: 2, simulated: 3, isStated: false }],
    [],
    [{ type: "size", count: 2, simulated: 5, isStated: true }],
  ]);
  expect(scenarios[1]!.source).toContain("nodes: 2");
  expect(withFile("mongodb", "mongodb://a,b/?w=1", {}, "", 2).world.nodes).toHaveLength(3);
  const chart = "replica: { replicaCount: 5 }\nsentinel: { enabled: true }";
  expect(withFile("redis-sentinel", chart, {}, "", 2).configuration!.cluster).toEqual([
    { role: "controller", count: 5 },
    { role: "database", count: 5 },
  ]);
});

test("each cell of a sweep over files has its own file's size and findings", () => {
  const files = { two: "ETCD_INITIAL_CLUSTER=a=x,b=y", other: "ETCD_PRE_VOTE=$CHOICE" };
  const vary = "experiment: { vary: { options.properties: [two, other] } }";
  const { text, axes, findings } = loadPreset("etcd", vary, files, {}, 2).experiment!;
  const cells = cellsOf(axes).map(({ overrides }) => load({ text, file: "-", protocols }, { overrides }));
  expect(cells.map(({ world }) => world.nodes.length)).toEqual([2, 3]);
  expect(findings).toEqual([{ type: "unread", name: "pre-vote", file: "other", line: 1 }]);
});

test("each member's file has its own node", () => {
  const files = { a: "name: a", b: "name: b", c: "name: c\ntags: { nosync: true }" };
  expect(loadPreset("patroni", "options: { properties: [a, b, c] }", files).world.options).toHaveProperty("members", {
    "database-3": { nofailover: false, nosync: true },
  });
});

test("an ignored setting is in the verdict line, and other findings are notes", () => {
  const text = "scope: a\npostgresql: { synchronous_mode: true }\nmine: { ttl: 40 }";
  const { result } = run(withFile("patroni", text, {}, "duration: 3s\nworkload: { rate: 5/s }"));
  const { remarks, warnings } = result;
  for (const verdict of ["pass", "fail"] as const)
    expect(verdictSentence({ ...result, verdict })).toContain("`synchronous_mode` at file:2 has no effect");
  expect(remarks).toMatchObject([
    { kind: "settings.ignored", subject: "synchronous_mode", severity: "reservation" },
    { kind: "settings.unread", figures: { names: [{ name: "ttl", line: 3 }] } },
  ]);
  expect(warnings).toBeUndefined();
});

test.each([
  ["etcd", "ETCD_NAME=a"],
  ["patroni", "ttl: 30\nloop_wait: 10"],
  ["redis-sentinel", "sentinel monitor a b 6379 2"],
  ["mongodb", "replication:\n  replSetName: a"],
  ["cassandra", "num_tokens: 16"],
  ["kafka", "min.insync.replicas=2"],
])("a file of %s is recognized", (system, text) => {
  expect(systemsOf(text, protocols)).toEqual([system]);
  const other = system === "mongodb" ? "etcd" : "mongodb";
  expect(withFile(other, text).warnings).toEqual([expect.stringContaining(`looks like a file for ${system}`)]);
  expect(systemsOf("port: 80", protocols)).toEqual([]);
});

test("the tokenizers refuse any text or locate its entries inside it", () => {
  const marks = [
    ..."\"'\\{}[]()#;:=,$ \n",
    "--",
    "/*",
    "*/",
    "//",
    "a",
    "rs.add(",
    "members:[",
    "WITH a=",
    "&a ",
    "*a",
    "<<: ",
  ];
  const noise = fc.array(fc.constantFrom(...marks), { maxLength: 12 }).map((list) => list.join(""));
  fc.assert(
    fc.property(fc.constantFrom(...FILES), fc.nat(120), fc.nat(9), noise, ([, , own], at, length, inserted) => {
      const text = own.slice(0, at) + inserted + own.slice(at + length);
      try {
        const offsets = entriesOf(text, ["mongosh", "cql", "hocon"]).map((entry) => entry.at());
        expect(offsets.filter((offset) => !(offset >= 0 && offset <= text.length))).toEqual([]);
      } catch (error) {
        if (!(error instanceof FileProblem)) throw error;
      }
    }),
    { numRuns: cases(500) },
  );
});
