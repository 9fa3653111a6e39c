// @module-tag programs
/** Maelstrom nodes on virtual time, through the command line. Every workload passes and fails here. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { emptyFolder, root, splitbrain } from "../cli/cli.ts";
import { slow, slowCases } from "../cases.ts";

const NODE = join(root, "test/maelstrom/nodes/node.mjs");

async function virtual(flags: string, { bin = NODE, cwd = emptyFolder() } = {}) {
  const usual = "maelstrom test --virtual --json --node-count 2 --time-limit 2 --rate 40 --recovery-time 0.5";
  const { code, stdout } = await splitbrain([...usual.split(" "), "--bin", bin, ...flags.split(" ")], { cwd });
  const result = JSON.parse(stdout);
  const failed = result.expectations.filter(({ verdict }: any) => verdict === "fail").map(({ name }: any) => name);
  const history = readFileSync(join(cwd, result.files.history), "utf8").trim().split("\n");
  return { cwd, code, result, failed, history: history.map((line) => JSON.parse(line)) };
}

test.each([
  ["echo", "linearizable"],
  ["unique-ids", "linearizable"],
  ["broadcast", "eventual"],
  ["g-set", "eventual"],
  ["g-counter", "eventual"],
  ["pn-counter", "eventual"],
  ["lin-kv", "linearizable"],
  ["kafka", "delivered"],
  ["txn-list-append", "strictSerializable"],
  ["txn-rw-register", "strictSerializable"],
])("%s: the correct node passes under a partition, and the broken one fails %s", slow, async (workload, level) => {
  const correct = await virtual(`-w ${workload} --nemesis partition --availability total ${workload}`);
  expect([correct.code, correct.result.warnings]).toEqual([0, undefined]);
  const broken = await virtual(`-w ${workload} --nemesis partition ${workload} broken`);
  expect([broken.code, broken.failed]).toEqual([1, [level]]);
});

test("a request through a service takes two messages between servers and twice the latency", async () => {
  const { cwd, result } = await virtual("-w lin-kv --latency 20 lin-kv");
  const { servers, all } = result.maelstrom.messages;
  expect([servers.perOperation, all.perOperation, result.metrics["latency.maxNs"]]).toEqual([2, 4, 40e6]);
  const again = await splitbrain(["run", result.maelstrom.scenario, "--json"], { cwd });
  expect(JSON.parse(again.stdout).digest).toBe(result.digest);
  const written = readFileSync(join(cwd, result.maelstrom.scenario), "utf8");
  expect(written).toMatch(/^version: 2$/m);
  expect(written).not.toContain("guarantees: off");
});

test("an element is stable no later than its message arrives", async () => {
  const { medianNs, maxNs } = (await virtual("-w g-set --latency 300 g-set")).result.maelstrom.stableLatency;
  expect(medianNs).toBeGreaterThan(150e6);
  expect(maxNs).toBeLessThanOrEqual(300e6);
});

test("transactions keep to the given length, writes per key and isolation level", async () => {
  const flags = "--max-txn-length 2 --max-writes-per-key 3 --consistency-models read-uncommitted";
  const { code, history } = await virtual(`-w txn-rw-register ${flags} txn-rw-register broken`);
  const transactions = history.filter(({ type }) => type === "invoke").map(({ value }) => value);
  const written = transactions.flat().flatMap(([f, key]) => (f === "w" ? [key] : []));
  const mostWrites = Math.max(...written.map((key) => written.filter((other) => other === key).length));
  expect([code, Math.max(...transactions.map(({ length }) => length)), mostWrites]).toEqual([0, 2, 3]);
});

test.each([
  ['console.log("ready");', "not JSON (logs belong on stderr): ready"],
  ["", "did not answer `init` within 10s"],
  ['throw new Error("no");', "node.js:2"],
])("the script %j fails, with its stderr", async (line, message) => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "node.js"), `console.error("starting");\n${line}\n`);
  const { code, result } = await virtual("-w echo", { cwd, bin: "node.js" });
  expect([code, result.maelstrom.failures[0]]).toMatchObject([
    1,
    { message: expect.stringContaining(message), stderr: ["starting"] },
  ]);
});

test("a hunt shrinks a failure to a scenario that fails again", slow, async () => {
  const cwd = emptyFolder();
  const flags = "-w unique-ids --node-count 2 --time-limit 1 --rate 5 --runs 3 --workers 1 unique-ids broken".split(
    " ",
  );
  const { code, stdout } = await splitbrain(["maelstrom", "hunt", "--bin", NODE, ...flags], { cwd });
  expect([code, stdout]).toEqual([1, expect.stringContaining("2 operations")]);
  const shrunk = /run (\S+failure\.yaml)/.exec(stdout)![1]!;
  expect((await splitbrain(["run", shrunk], { cwd })).code).toBe(1);
});

const PYTHON = { bin: "/usr/bin/python3" };
const SCRIPT = join(root, "test/maelstrom/nodes/node.py");
const hasPython = process.platform === "linux" && existsSync(PYTHON.bin);

test.runIf(hasPython)(
  "a Python node has one digest for a seed, and its trace runs it only with a flag",
  slow,
  async () => {
    const { cwd, code, result } = await virtual(`-w unique-ids --nemesis partition,pause ${SCRIPT}`, PYTHON);
    const again = await splitbrain(["run", result.maelstrom.scenario, "--json"], { cwd });
    expect([code, JSON.parse(again.stdout).digest]).toEqual([0, result.digest]);
    const broken = await virtual(`-w unique-ids ${SCRIPT} duplicates`, PYTHON);
    expect(broken.failed).toEqual(["linearizable"]);
    const refused = await splitbrain(["explain", broken.result.files.trace], { cwd: broken.cwd });
    expect(refused.stdout).toMatch(/needs\s+--allow-commands/);
  },
);

test
  .runIf(hasPython)
  .each([
    ["raises", "exited with code 1", "ValueError: cannot echo"],
    ["prints", "not JSON (logs belong on stderr): got a request", "pid 7"],
    ["silent", "did not answer `init` within 10s", "pid 7"],
    ...slowCases(["endless-line", "flooded stdout", "pid 7"]),
  ])("a Python node in the mode %s fails, with its stderr", async (mode, message, lastLine) => {
  const { code, result } = await virtual(`-w echo ${SCRIPT} ${mode}`, PYTHON);
  const [failure] = result.maelstrom.failures;
  expect([code, failure.message, failure.stderr.at(-1)]).toEqual([1, expect.stringContaining(message), lastLine]);
});

test("a shrunk failure of a node that never retries passes once it does", slow, async () => {
  const cwd = emptyFolder();
  const node = (retries: boolean): string => `
    import { createInterface } from "node:readline";
    const seen = new Set();
    let self, nodes;
    const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));
    const gossip = () => nodes.forEach((peer) => peer !== self && send(peer, { type: "seen", all: [...seen] }));
    createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, body } = JSON.parse(line);
      const reply = (fields) => send(src, { type: body.type + "_ok", in_reply_to: body.msg_id, ...fields });
      if (body.type === "init") [self, nodes] = [body.node_id, body.node_ids];
      if (body.type === "init" && ${retries}) setInterval(gossip, 1500);
      if (body.type === "add") seen.add(body.element), gossip();
      if (body.type === "seen") body.all.forEach((element) => seen.add(element));
      else reply(body.type === "read" ? { value: [...seen] } : {});
    });`;
  writeFileSync(join(cwd, "node.mjs"), node(false));
  const flags = "-w g-set --node-count 2 --time-limit 2 --recovery-time 2 --workers 1 --bin node.mjs".split(" ");
  const { stdout } = await splitbrain(["maelstrom", "hunt", ...flags], { cwd });
  const shrunk = /run (\S+failure\.yaml)/.exec(stdout)![1]!;
  expect(readFileSync(join(cwd, shrunk), "utf8")).not.toContain("crash");
  writeFileSync(join(cwd, "node.mjs"), node(true));
  expect((await splitbrain(["run", shrunk], { cwd })).code).toBe(0);
});
