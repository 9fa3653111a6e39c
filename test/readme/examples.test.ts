// @module-tag extended
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { assertProperty, defineInvariant } from "../../sim/index.ts";
import { membersOf } from "../../sim/reference/interface-blocks.node.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { read } from "../house/source.ts";
import { misquoted, pages, textsOf, wordsOutsideGenerated } from "./pages.ts";
import { STORE } from "./tutorial.ts";

test.each(pages.filter((page) => textsOf(page, "yaml").length > 0))(
  "every YAML example in %s is a valid scenario",
  (page) => {
    const files = (name: string) => textsOf(page, "yml").find((text) => text.startsWith(`# ${name}\n`));
    const context = {
      files,
      file: page,
      protocols: (name: string) => protocols[name],
      protocolNames: Object.keys(protocols),
    };
    for (const text of textsOf(page, "yaml")) expect(() => parseScenario(text, context), text).not.toThrow();
  },
);

test("the example history gets the verdict that its page shows", async () => {
  const [input = ""] = textsOf("scenarios/manual/checks/histories.md", "json");
  const [verdict] = textsOf("scenarios/manual/checks/histories.md", "text");
  const { code, stdout } = await splitbrain(["check", "-"], { cwd: emptyFolder(), input });
  expect([code, stdout.slice(0, verdict?.length)]).toEqual([1, verdict]);
});

test("the README's property test is the one in the guide to invariants", () => {
  expect(textsOf("README.md", "ts")[0]).toBe(textsOf("scenarios/manual/protocols/invariants.md", "ts")[0]);
});

test("the README's wrong invariant fails with the rows that it quotes", async () => {
  const invariant = new Function("defineInvariant", `return ${textsOf("README.md", "js")[0]}`)(defineInvariant);
  const options = { invariants: [invariant], runs: 20, out: emptyFolder() } as const;
  const { message } = await assertProperty("raft", options).catch((error) => error);
  expect(misquoted(textsOf("README.md", "text")[1]!, message), message).toEqual([]);
});

test("the README's rows with source lines are those of the tutorial's store", async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "store.ts"), STORE.withContract);
  const { stdout } = await splitbrain(["hunt", "./store.ts", "--workers", "1"], { cwd });
  expect(misquoted(textsOf("README.md", "text")[2]!, stdout), stdout).toEqual([]);
});

test("the README has at most 850 words", () => {
  expect(read("README.md").trim().split(/\s+/).length).toBeLessThanOrEqual(850);
});

test("the manual has at most 58,000 words outside its generated blocks", () => {
  const counts = pages.filter((page) => page.startsWith("scenarios/manual/")).map(wordsOutsideGenerated);
  expect(counts.reduce((sum, count) => sum + count)).toBeLessThanOrEqual(58_000);
});

const exampleWith = (text: string): string =>
  ["writing", "extras"]
    .flatMap((page) => textsOf(`scenarios/manual/protocols/${page}.md`, "ts"))
    .find((block) => block.includes(text)) ?? "";

/** Runs the tutorial's store with extra fields in its definition, and returns the JSON result. */
async function runExample(fields: string, settings: string): Promise<unknown> {
  const cwd = emptyFolder();
  const source = STORE.withoutContract.replace('name: "store",', (name) => `${name}\n${fields}`);
  writeFileSync(join(cwd, "store.ts"), source);
  writeFileSync(join(cwd, "example.yaml"), `{ version: 1, protocol: ./store.ts, ${settings} }`);
  const { stdout, stderr } = await splitbrain(["run", "example.yaml", "--json", "--no-trace"], { cwd });
  return stdout === "" ? stderr : JSON.parse(stdout);
}

test("the guide's options are validated", async () => {
  expect(JSON.stringify(await runExample(exampleWith("validate:"), "nodes: 2"))).toContain(
    "N is 3, but the cluster is smaller",
  );
});

test("the guide's invariant detects two leaders, with its mutant in place", async () => {
  const fields = `${exampleWith("invariants: [")}${exampleWith("mutants: {")}inspect: () => ({ role: "leader", term: 1 }),`;
  const result = await runExample(fields, "nodes: 2, duration: 1s, options: { mutant: no-persist }");
  expect(result).toMatchObject({ verdict: "fail" });
  expect(JSON.stringify(result)).toContain("n1 and n2 both lead term 1");
});

test("the guide has a row or an explanation for every field of a definition and every member of the context", () => {
  const guide = ["writing", "extras"].map((page) => read(`scenarios/manual/protocols/${page}.md`)).join("\n");
  const fields = membersOf("Protocol").map(({ name }) => name);
  expect(fields).toEqual(expect.arrayContaining(["name", "onStart", "partitions", "mutants"]));
  expect(fields.filter((name) => !new RegExp(`\`${name}\\b|^ *${name}:`, "m").test(guide))).toEqual([]);
  for (const usage of ["ctx.self", "ctx.setTimer(name, after, key?)", "onRequest.NAME(state, request, ctx)"])
    expect(guide).toContain(`| \`${usage}\` |`);
});
