/** 0.13 ran every preset on datagrams. Its failures and links still fail, with the digests that it computed. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../protocols/index.ts";
import { run } from "../runs.ts";
import { load } from "../../sim/scenario/load.ts";
import { stamped } from "../../sim/scenario/versions/release.ts";
import { VERSION } from "../../sim/version.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { pack, packScenario, unpackScenario } from "../../viz/model/navigation/origin.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { ROOT } from "../house/source.ts";

const pathOf = (name: string): string => join(ROOT, "test/releases/stored", name);
const read = (name: string): string => readFileSync(pathOf(name), "utf8");
const stored: Record<string, { digest: string; link: string }> = JSON.parse(read("0.13-links.json"));
const resultOf = (text: string, file = "s.yaml") => run(load({ text, file, protocols })).result;
const kindsIn = (text: string, file?: string) => resultOf(text, file).remarks?.map(({ kind }) => kind) ?? [];
const uncommented = (text: string): string => text.replace(/^#.*\n/gm, "");
const textIn = async (link: string) => (await unpackScenario(/run=([\w-]+)/.exec(link)![1]!))!;
const PATRONI = "0.13-patroni.failure.yaml";

test.each(Object.entries(stored))("%s fails as a file, renamed, and as a link", async (name, { digest, link }) => {
  // A corrected MongoDB member also stores whether it is in its initial sync, and etcd has another heartbeat.
  const failure = { verdict: "fail", ...(!/mongodb|etcd/.test(name) && { digest }) };
  // `assertProperty` wrote no comment, but the same title.
  if (name.endsWith(".failure.yaml")) expect(resultOf(uncommented(read(name)))).toMatchObject(failure);
  expect(resultOf(read(name))).toMatchObject(failure);
  expect(resultOf(uncommented(await textIn(link)))).toMatchObject(failure);
});

test("a trace's scenario repeats its run, which it would not over TCP", () => {
  const { header, footer } = readTrace(gunzipSync(readFileSync(pathOf("0.13-patroni.failure.trace.gz"))));
  const text = uncommented(header.source).replace(/^name: .*\n/m, "");
  expect(text).not.toMatch(/transport|writtenBy/);
  expect(run(load({ text, file: "-", protocols, writtenBy: header.program })).result.digest).toBe(footer.digest);
  expect(resultOf(text).digest).not.toBe(footer.digest);
});

test("a new link keeps TCP", async () => {
  const text = "version: 2\nprotocol: etcd\nduration: 2s\nworkload: { rate: 5/s }\n";
  expect(await unpackScenario(await packScenario(text))).toBe(text);
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), text);
  const { stdout } = await splitbrain(["export", "s.yaml", "--to", "link"], { cwd });
  expect(await textIn(stdout)).toContain("transport: tcp");
});

test("a kept failure states its datagrams", async () => {
  const cwd = emptyFolder();
  await splitbrain(["keep", pathOf(PATRONI), "old"], { cwd });
  expect(readFileSync(join(cwd, "regressions/old.yaml"), "utf8")).toContain("transport: datagram");
});

test("an old failure that no longer fails says that its preset was corrected", () => {
  const text =
    "version: 2\nprotocol: etcd\nduration: 9s\ndisk: { sync: 200ms }\nexpect: { latency.p50: < 300ms }\n" +
    "workload: { rate: 1/s, arrivals: regular, operations: { write: 1 }, from: 3s, until: 8s }";
  expect(resultOf(text).verdict).toBe("pass");
  expect(kindsIn(`# Found by \`splitbrain hunt\` with seed 1.\n${text}`)).toContain("preset.corrected");
  expect(kindsIn(text, "s.failure.yaml")).not.toContain("preset.corrected");
});

test.each([
  "0.14-cassandra.failure.yaml",
  "0.14-etcd.original.yaml",
  "0.14-kafka.failure.yaml",
  "0.14-mongodb.failure.yaml",
  "0.14-patroni.failure.yaml",
  "0.14-redis-sentinel.failure.yaml",
])("%s still fails, or says that TCP was corrected", (name) => {
  const { verdict, remarks = [] } = resultOf(read(name));
  expect(remarks.some(({ kind }) => kind === "network.corrected")).toBe(verdict !== "fail");
  expect(kindsIn(stamped(read(name)))).not.toContain("network.corrected");
});

test("a trace of 0.14 over TCP says why it cannot be rerun", async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "old.trace"), gunzipSync(readFileSync(pathOf("0.14-cassandra.failure.trace.gz"))));
  const { code, stderr } = await splitbrain(["export", "old.trace", "--to", "link"], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringContaining("TCP has been corrected since version 0.14.0")]);
});

test("an old link keeps a network that is an alias", async () => {
  const text = "version: 2\nprotocol: etcd\nworkload: { network: &wan { latency: 80ms } }\nnetwork: *wan\n";
  const opened = (await unpackScenario(await pack(text)))!;
  expect(opened.startsWith(text)).toBe(true);
  const { network } = load({ text: opened, file: "-", protocols }).world;
  expect(network).toMatchObject({ transport: "datagram", latency: { value: 80e6 } });
});

test("a new failure names its release", async () => {
  const cwd = emptyFolder();
  await splitbrain(["shrink", pathOf("0.14-mongodb.failure.yaml"), "--time", "1s", "--out", "out"], { cwd });
  const name = readdirSync(join(cwd, "out")).find((one) => one.endsWith(".failure.yaml"))!;
  expect(parse(readFileSync(join(cwd, "out", name), "utf8")).writtenBy).toBe(VERSION);
});

test.each([
  "a: 1",
  "  a: 1 # note",
  "a: |\n  text\n",
  '{"a":1}',
  "a:\n  - 1\n# end\n...\n",
  "writtenBy: 0.1.0\na: 1\n",
])("a release can be added to %j", (text) =>
  expect(parse(stamped(text, "1.2.3"))).toEqual({ ...parse(text), writtenBy: "1.2.3" }),
);
