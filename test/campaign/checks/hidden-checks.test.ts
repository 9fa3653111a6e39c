/** Broken modules that pass because a check is left out. Every caller must name that check. */
import { expect, onTestFinished, test, vi } from "vitest";
import { verify } from "../../../sim/verify.ts";
import { isNightly, slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folderWith } from "../../cli/hunting.ts";
import { INVARIANT_THAT_HOLDS } from "../../checks.ts";

/** Every read returns a value that no client wrote. */
const moduleOf = (body: string): string => `import { defineSystem } from "splitbrain";
const wrong = {
  name: "wrong",
  model: "register",
  options: { fast: { type: "boolean", default: false } },
  events: { won: "Never emitted." },
  boot: () => ({ writes: 0 }),
  inspect: (state) => ({ ...state }),
  ${INVARIANT_THAT_HOLDS}
  onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: -7 }),
    write: (state, request, ctx) => { state.writes += 1; ctx.reply(request, { type: "ok" }); },
  },
};
const breach = () => ({ message: "broken", nodes: [] });
const watched = (hooks) => ({ ...wrong, invariants: [{ name: "guard", summary: "Fails.", begin: () => ({}), ...hooks }] });
export default ${body};`;

const LINEARIZABLE = "{ ...wrong, promises: { linearizable: true } }";
const ONLY_INVARIANTS = "expect: { invariants: true, linearizable: off }";
const systemOf = (part: string): string => `defineSystem({ ...wrong, name: "system", parts: { store: ${part} } })`;

/** The check, whether it belongs in the verdict line, the module, and the scenario's settings. */
const CASES: [string, boolean, string, string?][] = [
  ["linearizable", true, LINEARIZABLE, ONLY_INVARIANTS],
  ["onEvent.won of guard", false, "watched({ onChange() {}, onEvent: { won: breach } })"],
  ["guard", true, systemOf("watched({ onReply: breach })")],
  ["guard", true, "watched({ onClientChange: breach })"],
  ["guard", true, "watched({ check: breach })"],
  [
    "guard",
    true,
    'watched({ onceShown: "wrties", onChange: (_, id, view) => view.shown(id).writes ? breach() : undefined })',
  ],
  ["invariants", true, "watched({ onReply: breach })", "expect: { invariants: off, progress: { within: 100ms } }"],
  [
    "linearizable",
    true,
    "{ ...wrong, promisesWith: ({ fast }) => (fast ? {} : { linearizable: true }) }",
    "options: { fast: true }",
  ],
  ["store/linearizable", false, systemOf(LINEARIZABLE)],
];

function commandsFor(body: string, settings = "") {
  const scenario = `version: 1\nprotocol: ./p.js\nduration: 2s\nworkload: { rate: 20/s }\n${settings}\n`;
  const cwd = folderWith({ "p.js": moduleOf(body), "s.yaml": scenario });
  return async (command: string, ...flags: string[]): Promise<string> => {
    const common = command === "run" ? ["--no-trace"] : ["--workers", "1", "--runs", "2"];
    const { code, stdout, stderr } = await splitbrain([command, "s.yaml", ...common, ...flags], { cwd });
    expect(code, stdout + stderr).toBe(0);
    return stdout.replace(/\s+/g, " ");
  };
}

const DESIGN = ["--set", "experiment={ vary: { nodes: [1, 2] }, minimize: latency.p50 }"];

test.each(isNightly ? CASES : CASES.slice(0, 2))(
  "every caller names %s (%#)",
  slow,
  async (name, isInVerdict, body, settings) => {
    const output = commandsFor(body, settings);
    const named = new RegExp(isInVerdict ? `PASS.*but .*${name}\` was never checked` : `Not tested: .*${name}`);
    expect(await output("run")).toMatch(new RegExp(`this run skipped \\S*${name}`));
    expect(await output("hunt")).toMatch(named);
    expect(await output("hunt", "--reporter", "junit")).toContain(name);
    expect(await output("sweep")).toMatch(named);
    const { reservations, notTested } = JSON.parse(await output("sweep", ...DESIGN, "--json"));
    expect(String(isInVerdict ? reservations : notTested)).toContain(name);
  },
);

test("a guarantee that only `promisesWith` declares is enforced", async () => {
  const cwd = folderWith({
    "p.js": moduleOf("{ ...wrong, promisesWith: () => ({ linearizable: true }) }"),
    "s.yaml": "version: 1\nprotocol: ./p.js\nduration: 2s\nworkload: { rate: 20/s }\n",
  });
  const { code, stdout } = await splitbrain(["run", "s.yaml", "--no-trace"], { cwd });
  expect([code, stdout]).toEqual([1, expect.stringContaining("✗ linearizable")]);
});

test("one cell of a sweep does not vouch for another", async () => {
  const output = commandsFor(
    "{ ...wrong, promises: {}, promisesWith: ({ fast }) => (fast ? {} : { progress: { within: '1s' } }) }",
    "experiment: { vary: { options.fast: [false, true] } }",
  );
  expect(await output("sweep")).toContain("but in 1 of 2 cells, `progress` was never checked");
});

test("the note for `guarantees: off` does not blame `expect`", async () => {
  const output = commandsFor(LINEARIZABLE, "guarantees: off");
  expect(await output("run")).toContain("this run skipped linearizable, because the scenario leaves it out");
});

test("a deadline in `expect` that is later than the guarantee is reported", async () => {
  const output = commandsFor(
    "{ ...wrong, promises: { progress: { within: '10ms' } } }",
    "expect: { progress: { within: 1s } }",
  );
  expect(await output("run")).toContain("extended the deadline of progress to 1s, because `expect` says so");
  expect(await output("sweep")).toContain("Not tested: the declared deadline of progress (extended to as much as 1s");
});

test("verify continues a run that is too short for `onEnd`, and fails it", async () => {
  const scenario = "version: 1\nprotocol: ./p.js\nduration: 2s\nworkload: { rate: 20/s }\n";
  const out = folderWith({ "p.js": moduleOf("watched({ onEnd: breach })"), "s.yaml": scenario });
  await expect(verify(`${out}/s.yaml`, { out })).rejects.toThrow("“guard” was violated");
});

test.each([["onChange() {}, onEvent: { won: breach }", { runs: 2, workers: 1 }, "onEvent.won of guard"]])(
  "verify prints that it left out a hook of { %s }",
  slow,
  async (hooks, options, gap) => {
    const scenario = "version: 1\nprotocol: ./p.js\nduration: 2s\nworkload: { rate: 20/s }\n";
    const out = folderWith({ "p.js": moduleOf(`watched({ ${hooks} })`), "s.yaml": scenario });
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const { warnings } = await verify(`${out}/s.yaml`, { ...options, out });
    expect(warn.mock.calls.join()).toContain(`${gap} in every run, because no node emitted won`);
    expect(warn.mock.calls.join()).toContain(`Not tested in 2 runs: skipped check (${gap})`);
    expect(warnings.join()).not.toContain("guard");
  },
);
