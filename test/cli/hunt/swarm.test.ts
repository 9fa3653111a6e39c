import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { HuntResult } from "../../../sim/app/hunt/result.ts";
import { emptyFolder, splitbrain } from "../cli.ts";
import { folderWith, huntJson, quick } from "../hunting.ts";
import { slow } from "../../cases.ts";

/** A register on the first node, which is durable only with `fsync`. */
const register = (shape = "", swarm = "{}") => `import { defineProtocol } from "splitbrain";
const serve = (state, request, ctx) => {
  if (ctx.self !== ctx.nodes[0]) return ctx.reply(request, { type: "redirect", to: ctx.nodes[0] });
  if (request.f === "write" && !state.seen[request.operation]) state.values[request.key] = request.value;
  state.seen[request.operation] = true;
  if (ctx.options.fsync) ctx.persist();
  ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null });
};
export default defineProtocol({
  name: "register",
  options: { fsync: { type: "boolean", default: true, ${shape} } },
  boot: () => ({ values: {}, seen: {} }),
  durable: ["values", "seen"],
  onMessage: {},
  onRequest: { read: serve, write: serve },
  model: "kv",
  promises: { linearizable: true },
  swarm: ${swarm},
});
`;

const dimensions = ({ ledger }: HuntResult) =>
  Object.fromEntries(ledger.map(({ dimension, reason }) => [dimension, reason]));
const one = ["--workers", "1"];

describe("splitbrain hunt without a scenario", () => {
  it("finds a bug in a module, names the option that it needs, and leaves a scenario that fails", slow, async () => {
    const cwd = folderWith({ "register.ts": register() });
    const { code, result } = await huntJson(["register.ts", "--runs", "200", ...one], cwd);
    const failure = result.failures[0]!;
    expect([code, failure.name, failure.options, failure.reproduced]).toEqual([
      1,
      "linearizable",
      ["fsync: false"],
      true,
    ]);
    expect(readFileSync(join(cwd, failure.scenario), "utf8")).toContain("\nprotocol: ../register.ts\n");
    expect((await splitbrain(["run", failure.scenario, "--quiet"], { cwd })).code).toBe(1);
  });

  it("holds options at their defaults, says so, and gives the same runs when resumed or sharded", slow, async () => {
    const cwd = folderWith({ "register.ts": register() });
    const args = ["./register.ts", "--default-options", "--set", "nodes=2", ...one];
    await huntJson([...args, "--runs", "3"], cwd);
    const { code, result } = await huntJson([...args, "--runs", "8", "--resume"], cwd);
    expect([code, result.checked]).toEqual([0, { invariants: 8, linearizable: 8 }]);
    expect(dimensions(result)).toMatchObject({ cluster: "always 2 nodes", options: "never varied: fsync" });

    for (const shard of ["1/2", "2/2"])
      await huntJson([...args, "--runs", "8", "--shard", shard, "--out", "shards"], cwd);
    const merged = JSON.parse((await splitbrain(["merge", "shards", "--json"], { cwd })).stdout);
    expect([merged.runs, merged.events, merged.ledger]).toEqual([8, result.events, result.ledger]);
  });

  it("passes if a few runs complete no operation, but not if many do", slow, async () => {
    const silentWith = (sizes: string) =>
      register("weakens: true", `{ nodes: ${sizes} }`).replace(
        "=> {\n",
        "=> {\n  if (ctx.nodes.length === 2) return;\n",
      );
    const cwd = folderWith({ "rare.ts": silentWith(`[${"1, ".repeat(39)}2]`), "often.ts": silentWith("[1, 2]") });
    const rare = (await huntJson(["rare.ts", "--runs", "100", ...one], cwd)).result;
    expect([rare.verdict, rare.outcomes.unknown > 0]).toEqual(["pass", true]);
    expect((await huntJson(["often.ts", "--runs", "10", ...one], cwd)).result.verdict).toBe("unknown");
  });

  it.each([
    [["missing.ts"], "there is no protocol module missing.ts"],
    [["typo.ts"], "unknown option `fsnc`, did you mean `fsync`?"],
    [["throws.ts"], "`swarm.plan` threw Error: no plan"],
    [["raft", "--set", "options.preVot=true"], "did you mean `preVote`?"],
    [["raft/steady", "--default-options"], "--default-options needs a protocol, or a scenario and --vary"],
  ])("rejects %j", async (args, message) => {
    const cwd = folderWith({
      "typo.ts": register("", "{ options: { fsnc: [true] } }"),
      "throws.ts": register("", '{ plan() { throw new Error("no plan"); } }'),
    });
    const { code, stderr } = await splitbrain(["hunt", ...args], { cwd });
    expect([code, stderr.replace(/\s+/g, " ")]).toEqual([2, expect.stringContaining(message)]);
  });
});

describe("a hunt of a scenario", () => {
  it("names what it left untested, which --vary then varies", async () => {
    const text = quick.replace("version: 2\n", "version: 2\noptions: { preVote: true }\n");
    const cwd = folderWith({ "quick.yaml": text });
    const plain = dimensions((await huntJson(["quick.yaml", "--runs", "2", ...one], cwd)).result);
    expect(plain.options).toMatch(/preVote.*snapshotEvery/);
    expect(plain.faults).toContain("`transfer`");
    expect(plain.workload).toContain("idle gaps or bursts");

    const { code, result } = await huntJson(["quick.yaml", "--vary", "--runs", "8", ...one], cwd);
    expect(code).toBe(0);
    expect(dimensions(result).options).toContain("preVote");
    expect(dimensions(result).options).not.toContain("snapshotEvery");
  });

  it("stops searching and shrinking when --time is over, and still writes every failure", slow, async () => {
    const args = ["raft", "--mutant", "term-not-persisted", "--keep-going", "--time", "2s", ...one];
    const { result } = await huntJson(args, emptyFolder());
    expect([result.ended, result.failures.filter(({ reproduced }) => !reproduced)]).toEqual(["time", []]);
  });
});

it("a hunt of a store's variant, with a stated check, finds a bug that only a delete reaches", slow, async () => {
  const variant = `import { defineProtocol, protocols } from "splitbrain";
const base = protocols["quorum-store-siblings"];
const onDelete = () => { throw new Error("deletes are broken"); };
export default defineProtocol({ ...base, name: "mine", onRequest: { ...base.onRequest, delete: onDelete } });
`;
  const cwd = folderWith({
    "mine.js": variant,
    "mine.yaml": "version: 1\nprotocol: ./mine.js\nexpect: { converged: true }\n",
  });
  const { code, result } = await huntJson(["mine.yaml", "--vary", "--runs", "30", "--workers", "1"], cwd);
  expect([code, result.failures[0]?.message]).toEqual([1, expect.stringContaining("deletes are broken")]);
});
