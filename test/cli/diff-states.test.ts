/** Two runs can have the same events, and so the same digest, and still differ. */
import { expect, test } from "vitest";
import { splitbrain } from "./cli.ts";
import { folderWith } from "./hunting.ts";

/** The options change at most what a node stores. */
const TALLY = `export default {
  name: "tally",
  options: {
    step: { type: "integer", default: 1, summary: "What each tick adds." },
    unused: { type: "integer", default: 100, summary: "Has no effect." },
  },
  boot: () => ({ total: 0 }),
  onStart: (_, ctx) => ctx.setTimer("tick", 1e8),
  onTimer: { tick: (state, ctx) => void (state.total += ctx.self === "n2" ? ctx.options.step : 1) },
  onMessage: {},
  onRequest: {},
};`;
const SCENARIO = "version: 2\nprotocol: ./tally.mjs\nnodes: 2\nduration: 1s\nworkload: { clients: 0 }\n";

const diff = (...args: string[]) =>
  splitbrain(["diff", "s.yaml", ...args], { cwd: folderWith({ "tally.mjs": TALLY, "s.yaml": SCENARIO }) });

test("the first state that differs is shown", async () => {
  const { code, stdout } = await diff("--set-b", "options.step=7", "--json");

  expect(code).toBe(1);
  const { a, b, ...difference } = JSON.parse(stdout);
  expect(a.digest).toBe(b.digest);
  expect(difference).toMatchObject({
    equal: false,
    kind: "state",
    what: "the state of n2",
    timeNs: 1e8,
    fields: [{ field: "total", a: 1, b: 7 }],
  });
});

test("different verdicts are a difference", async () => {
  const { code, stdout } = await diff("--set-b", 'expect={ messages.sent: "> 0" }');

  expect(code).toBe(1);
  expect(stdout).toContain("The runs have the same events but different verdicts");
});

test("an option that changes no state leaves the runs identical", async () => {
  const { code, stdout } = await diff("--set-b", "options.unused=5");

  expect(code).toBe(0);
  expect(stdout).toContain("The runs are identical:");
});
