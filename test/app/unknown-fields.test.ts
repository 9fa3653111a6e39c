/** A first invariant: its mistakes are reported as such, and the fields and protocol names can be looked up. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { assertProperty, defineInvariant, defineProtocol, protocols, raftWith } from "../../sim/index.ts";
import { run, scenarios } from "../../sim/index.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

const idleRaft = { version: 2, protocol: "raft", nodes: 3, duration: "1s", workload: { clients: 0 } };
const COMMAND = "`splitbrain describe raft state` lists the fields.";

function detailOf(predicate: (node: any) => boolean, scenario: Parameters<typeof run>[0] = idleRaft) {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const { verdict, expectations } = run(scenario, { invariants: [defineInvariant("mine", predicate)] });
  return [verdict, expectations.find(({ name }) => name === "invariants")!.detail];
}

test.each([
  ["currentTerm", "term"],
  ["comitIndex", "commitIndex"],
  ["matchIdx", "matchIndex"],
  ["applied", "lastApplied"],
])("an invariant that fails on `%s` is told of `%s`", (written, meant) => {
  expect(detailOf((node) => node[written] >= 0)).toEqual([
    "fail",
    `The invariant “mine” reads \`${written}\`, which no node has. Did you mean \`${meant}\`? ${COMMAND}`,
  ]);
});

test("an invariant that holds on an unknown field is unknown, with the same advice", () => {
  const [verdict, detail] = detailOf((node) => node.currentTerm !== -1);
  expect(verdict).toBe("unknown");
  expect(detail).toContain(`(did you mean \`term\`?). ${COMMAND}`);
});

test("a declared field that no node had in the run is a violation, also in a variant", () => {
  for (const protocol of ["raft", { ...protocols["raft"]!, name: "my-raft" }]) {
    const [verdict, detail] = detailOf((node) => node.snapshot !== undefined, { ...idleRaft, protocol });
    expect(verdict).toBe("fail");
    expect(detail).toMatch(/^“mine” was violated at 0s/);
  }
});

test("assertProperty rejects with that message alone, and saves nothing", async () => {
  const out = emptyFolder();
  const invariants = [defineInvariant("mine", (node) => node.logs.length >= 0)];
  await expect(assertProperty("raft", { invariants, search: "basic", runs: 1, out })).rejects.toMatchObject({
    message: `The invariant “mine” reads \`logs\`, which no node has. Did you mean \`log\`? ${COMMAND}`,
  });
  expect(readdirSync(out)).toEqual([]);
});

test("run and hunt exit with 1, call it no violation, and shrink nothing", async () => {
  const cwd = emptyFolder();
  const invariant = 'defineInvariant("mine", (node) => node.currentTerm >= 0)';
  writeFileSync(join(cwd, "mine.ts"), `import { defineInvariant } from "splitbrain"; export default [${invariant}];`);
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify({ ...idleRaft, invariants: "./mine.ts" }));

  for (const command of ["run s.yaml", "hunt s.yaml --runs 1 --workers 1"]) {
    const { code, stdout } = await splitbrain(command.split(" "), { cwd });
    expect(code).toBe(1);
    expect(stdout.replace(/\s+/g, " ")).toContain(`Did you mean \`term\`? ${COMMAND}`);
    expect(stdout).not.toMatch(/violated|Shrunk to|What happened/);
  }
});

test("describe lists a bundled protocol's fields, their records and the type", async () => {
  const { stdout } = await splitbrain(["describe", "quorum-store-siblings", "state"], { cwd: emptyFolder() });
  expect(stdout).toContain("items  SortedMap<string, Siblings>");
  expect(stdout).toMatch(/Fields of Siblings\n[^]*dots {2}\[string, number]\[]\n +The dot of each value/);
  expect(stdout).toContain("type QuorumStoreSiblingsShown }");
});

test("describe lists the fields that a module's nodes show", async () => {
  const cwd = emptyFolder();
  const boot = "() => ({ epoch: 0, peers: [], secret: 1 })";
  const inspect = "({ epoch, peers }) => ({ epoch, peers })";
  const definition = `{ name: "mine", boot: ${boot}, inspect: ${inspect}, onMessage: {}, onRequest: {} }`;
  writeFileSync(join(cwd, "mine.ts"), `export default ${definition};`);

  const { stdout } = await splitbrain(["describe", "./mine.ts", "state"], { cwd });
  expect(stdout.trimEnd().split("\n").slice(1)).toEqual(["  epoch  number", "  peers  array"]);
});

test.each([
  ["swim", "gossip-swim"],
  ["pn-counter", "crdt-pn-counter"],
  ["mv-register", "crdt-mv-register"],
  ["counter", "counter"],
])("the library reads the protocol name %s as %s", (written, full) => {
  expect(fc.sample(scenarios(written), 1)[0]!.protocol).toBe(protocols[full]);
});

test("the library suggests the protocol that a scenario's error does", () => {
  expect(() => run({ version: 2, protocol: "orset" })).toThrow("did you mean `crdt-or-set`?");
  expect(() => scenarios("orset")).toThrow("did you mean `crdt-or-set`?");
});

test("a protocol without onRequest is told what to write", () => {
  const protocol: any = { name: "quiet", boot: () => ({}), onMessage: {} };
  expect(() => run({ version: 2, protocol })).toThrow("If the protocol has no clients, write onRequest: {}.");
});

test.each([Map, Set])("raftWith refuses a collection as defineProtocol does: %o", (Collection) => {
  const boot = () => ({ data: Reflect.construct(Collection, []) });
  const plain = defineProtocol({ name: "own", boot, onMessage: {}, onRequest: {} });
  const machine = raftWith({ name: "machine", boot, apply: { write() {} } });

  for (const protocol of [plain, machine]) {
    const { violations } = run({ version: 2, protocol, duration: "1s" });
    expect(violations[0]!.message).toContain(`value.data is a ${Collection.name}, which is not plain data`);
  }
});
