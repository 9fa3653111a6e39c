import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

test("a generated hunt shows its runs' warnings about the protocol, and none about its own faults", async () => {
  const cwd = emptyFolder();
  writeFileSync(
    `${cwd}/gauge.js`,
    `import { defineProtocol } from "splitbrain";
    export default defineProtocol({
      name: "gauge",
      boot: () => ({}),
      onStart: (_, ctx) => ctx.emit("looked", { depth: -1 }),
      onMessage: {}, onTimer: {}, onRequest: {}, inspect: () => ({}),
      invariants: [{ name: "holds", summary: "It holds.", begin: () => 0, onEnd() {} }],
      metrics: { depth: { event: "looked", field: "depth", summary: "The depth." } },
    });`,
  );
  const { stdout, stderr } = await splitbrain("hunt ./gauge.js --runs 4 --workers 1 --json".split(" "), { cwd });
  expect(stdout, stderr).toContain("the metric depth was not measured");
  expect(stdout).not.toMatch(/never started|had no effect/);
});
