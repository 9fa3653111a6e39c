/** A crash loses what was not flushed: on average half a period's work, and with a fixed `at` anything up to a whole. */
import { expect, test } from "vitest";
import { slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folderWith } from "../../cli/hunting.ts";

const MODULE = `export default {
  name: "buffer",
  options: { flush: { type: "duration", min: 1, default: 1e9 }, unused: { type: "boolean", default: false } },
  durable: ["flushedAt"],
  boot: () => ({ flushedAt: 0 }),
  onStart(state, ctx) {
    if (state.flushedAt > 0) ctx.emit("lost", { seconds: Math.ceil((ctx.now - state.flushedAt) / 1e9) });
    ctx.setTimer("flush", ctx.options.flush);
  },
  onTimer: {
    flush(state, ctx) {
      state.flushedAt = ctx.now;
      ctx.persist();
      ctx.setTimer("flush", ctx.options.flush);
    },
  },
  onMessage: {},
  onRequest: {},
  invariants: [{ name: "any", summary: "", mayNeverFail: true, onChange() {} }],
  metrics: { lost: { event: "lost", field: "seconds", summary: "Unflushed time." } },
};`;

async function swept(unit: string, at: string, vary: string, measure = "lost.max") {
  const scenario = `{ version: 2, protocol: ./p.mjs, nodes: 1, seed: 501, duration: 60${unit}, expect: { invariants: true },
    faults: [{ at: ${at}, for: 1ms, crash: n1 }], experiment: { vary: { ${vary} }, measure: [${measure}] } }`;
  const cwd = folderWith({ "p.mjs": MODULE, "s.yaml": scenario });
  const { stdout, stderr } = await splitbrain(["sweep", "s.yaml", "--runs", "6", "--workers", "1"], { cwd });
  expect(stdout, stderr).toContain("PASS");
  return stdout.replace(/\s+/g, " ");
}

test.each(["s", "h"])("a fault that is locked to a timer of 5%s gets a warning with a range", slow, async (unit) => {
  const vary = `options.flush: [5${unit}, 7${unit}]`;
  const [, range] = /same phase.*do not compare lost\.max.*`at: (\S+)`/.exec(await swept(unit, `14.5${unit}`, vary))!;
  expect(await swept(unit, range!, vary)).not.toContain("same phase");
});

test("a figure that the phase does not move gets no warning, and identical cells get a note", async () => {
  const report = await swept("s", "14.5s", "options.unused: [false, true]", "nodes.crashes");
  expect(report).not.toContain("same phase");
  expect(report).toContain("`false` and `true` ran identically");
});
