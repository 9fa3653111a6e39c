// @module-tag browser
/** A failure's first screen, for a module of the user's own, from the command that `hunt` prints. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { viewerFolder } from "../../../sim/platform/package.node.ts";
import { loadScenario } from "../../../sim/app/load/load-scenario.node.ts";
import { modulesOf } from "../../../sim/cli/view/modules.ts";
import { serve } from "../../../sim/cli/view/serve.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { barriersOn } from "./access.ts";
import { slowBrowserTest } from "../browser.ts";
import { replayDrawn } from "../idle.ts";
import { FIRST_VISIT } from "./panes.ts";

const UNREPLICATED = `import { defineProtocol } from "splitbrain";
export default defineProtocol({
  name: "unreplicated",
  model: "kv",
  boot: () => ({ values: {} }),
  onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request, ctx) {
      state.values[request.key] = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
  inspect: ({ values }) => ({ values }),
});`;

const SCENARIO = `version: 1
protocol: ./store.ts
nodes: [payments-ledger-dublin, payments-ledger-oregon]
duration: 1s
workload:
  clients: 1
  script:
    - { at: 100ms, client: c1, write: "user:1234567:profile", value: 1, to: payments-ledger-dublin }
    - { at: 200ms, client: c1, read: "user:1234567:profile", to: payments-ledger-oregon }
expect: { linearizable: true }`;

slowBrowserTest(
  "a module's failure opens on its sequence, with its keys legible, and can be rerun",
  async (page) => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "store.ts"), UNREPLICATED);
    writeFileSync(join(cwd, "stale.yaml"), SCENARIO);
    const { stdout } = await splitbrain(["shrink", "stale.yaml", "--workers", "1"], { cwd });
    expect(stdout).toMatch(/replay .* view \S+\.yaml\n/);
    const { files } = JSON.parse((await splitbrain(["run", "stale.yaml", "--json"], { cwd })).stdout);
    const loaded = await loadScenario(join(cwd, "stale.yaml"), { seed: undefined, mutant: undefined, overrides: [] });
    const served = { revision: 0, modules: modulesOf(loaded) };
    const server = await serve({
      viewer: viewerFolder(),
      trace: () => join(cwd, files.trace),
      served: () => served,
      port: 0,
    });
    try {
      await page.goto(server.url);
      await replayDrawn(page);
      expect(await page.locator(".flow-name strong:visible").allTextContents()).toEqual(["c1", "dublin", "oregon"]);
      expect(await page.locator(".flow-arrow").count()).toBe(4);
      const line = UNREPLICATED.split("\n").findIndex((text) => text.includes("= request.value")) + 1;
      expect(await page.locator(".step-place").allTextContents()).toContain(` onRequest.write, store.ts:${line}`);
      const key = page.locator(".record-table tbody th").first();
      expect(await key.evaluate((cell) => cell.scrollWidth <= cell.clientWidth)).toBe(true);
      expect(await barriersOn(page)).toEqual([]);
      await page.click(".what-if summary");
      await page.getByRole("button", { name: "Continue live from here" }).waitFor();
      await page.keyboard.press("Escape");
      await page.click(".play");
      await page.locator(".cluster").waitFor();
    } finally {
      await server.close();
    }
  },
  FIRST_VISIT,
);
