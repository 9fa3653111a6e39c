// @module-tag extended
/** `hunt`, `assertProperty` and `verify` give the same verdict and the same diagnostics for the same runs. */
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { whyUntested } from "../../sim/app/hunt/diagnostics.ts";
import { partlyCheckedTexts, untestedClauses } from "../../sim/campaign/ledger/words.ts";
import { assertProperty, verify } from "../../sim/index.ts";
import { isNightly, slow } from "../cases.ts";
import { folderWith, huntJson } from "../cli/hunting.ts";

const RUNS = 2;

/** What a test sees of a door of the library: what it prints, and what it returns or throws. */
async function seenBy(door: () => Promise<{ warnings: readonly string[] }>) {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const result = await door().then(
    ({ warnings }) => ({ verdict: "pass", warnings }),
    ({ name, message }) => {
      expect(name, message).toBe("ScenarioError");
      if (!message.startsWith("No run failed")) return { verdict: "fail" };
      // Only the command line saves the runs that had no verdict.
      return { verdict: "unknown", message: message.replace(/ The run with seed .*/, "") };
    },
  );
  const printed = result.verdict === "fail" ? [] : warn.mock.calls.flat();
  warn.mockRestore();
  return { ...result, printed } as { verdict: string; printed: string[]; warnings?: string[]; message?: string };
}

async function throughAllDoors(name: string, protocol: any, cwd: string, mutant?: string) {
  const set: Record<string, string> = mutant === undefined ? {} : { "options.mutant": mutant };
  const flags = mutant === undefined ? [] : ["--set", `options.mutant=${mutant}`];
  const { result: hunt } = await huntJson([name, "--runs", String(RUNS), "--workers", "1", ...flags], cwd);

  const out = join(cwd, "out");
  const options = { search: "hunt", runs: RUNS, probe: true, out, ...(mutant && { options: { mutant } }) } as const;
  const property = await seenBy(() => assertProperty(protocol, options));
  const verified = await seenBy(() => verify(name, { runs: RUNS, workers: 1, out, set }));

  expect(property.verdict).toBe(hunt.verdict);
  expect(verified).toEqual(property);
  if (hunt.verdict !== "fail") {
    for (const { text } of hunt.remarks ?? []) expect(property.printed.join()).toContain(text);
  }
  if (hunt.verdict === "pass") {
    const gaps = [...partlyCheckedTexts(hunt.ledger), ...untestedClauses(hunt.ledger)];
    // Only the command line records which rules ran.
    const unprinted = gaps.filter((gap) => !property.printed.join().includes(gap) && !gap.endsWith("that never ran"));
    expect(unprinted).toEqual([]);
  }
  for (const { status, reason } of hunt.ledger) if (status === "unknown") expect(property.message).toContain(reason);
  return { hunt, property };
}

const BUNDLED = isNightly ? Object.keys(protocols) : ["raft", "quorum-store"];

test.each(BUNDLED)("all doors agree on %s", { timeout: 300_000 }, async (name) => {
  await throughAllDoors(name, name, folderWith({}));
});

const MUTANTS = isNightly ? ["quorum-off-by-one", "local-reads", "double-vote"] : ["quorum-off-by-one"];

test.each(MUTANTS)("all doors agree on Raft with the mutant %s", slow, async (mutant) => {
  await throughAllDoors("raft", "raft", folderWith({}), mutant);
});

const replying = `onRequest: {
    read: (_, request, ctx) => ctx.reply(request, { type: "ok", value: 42 }),
    write: (_, request, ctx) => ctx.reply(request, { type: "ok" }),
  }`;

test.each([
  ["declares no check", replying, "unknown", /wrong replies would pass too/],
  ["breaks its guarantee", `${replying}, model: "register", promises: { linearizable: true }`, "fail", /^$/],
  ["never responds", "onRequest: { read() {}, write() {} }", "unknown", /No operation got a response/],
  ["never does its work", 'onRequest: {}, unfinished: () => "it is idle"', "unknown", /left its work unfinished/],
])("all doors agree on a protocol that %s", slow, async (_, fields, verdict, diagnostic) => {
  const literal = `{ name: "mine", boot: () => ({ done: 0 }), onMessage: {}, onTimer: {}, ${fields} }`;
  const cwd = folderWith({ "mine.js": `export default ${literal};\n` });
  const { hunt, property } = await throughAllDoors(join(cwd, "mine.js"), new Function(`return ${literal}`)(), cwd);

  expect(hunt.verdict).toBe(verdict);
  expect([...whyUntested(hunt), ...(property.warnings ?? [])].join()).toMatch(diagnostic);
});
