// @module-tag browser
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { WatchStatus } from "../../../sim/cli/view/reload.ts";
import { serve } from "../../../sim/cli/view/serve.ts";
import { viewerFolder } from "../../../sim/platform/package.node.ts";
import { run } from "../../runs.ts";
import { emptyFolder } from "../../cli/cli.ts";
import { parse } from "../../determinism/scenarios.ts";
import { slowBrowserTest } from "../browser.ts";
import { replayDrawn } from "../idle.ts";
import { FIRST_VISIT } from "../layout/panes.ts";

slowBrowserTest(
  "a watched replay shows an input error, and after the next run keeps its time and names the gain",
  async (page) => {
    const path = join(emptyFolder(), "run.trace");
    const watch: WatchStatus = { revision: 0, isStale: false };
    const rerun = (crashed: string): void => {
      const chunks: Uint8Array[] = [];
      const text = `version: 2\nprotocol: abd\nnodes: 3\nduration: 6s\nworkload: { rate: 20/s }
faults: [{ at: 2s, for: 2s, crash: [${crashed}] }]`;
      run(parse(text), { write: (bytes) => void chunks.push(bytes) });
      writeFileSync(path, Buffer.concat(chunks));
      Object.assign(watch, { revision: watch.revision + 1, isStale: false });
    };
    rerun("n1, n2");
    const server = await serve({ viewer: viewerFolder(), trace: () => path, watch, port: 0 });
    try {
      await page.goto(`${server.url}#e=300`);
      await replayDrawn(page);
      const time = await page.textContent(".clock");
      Object.assign(watch, { isStale: true, error: "s.yaml:2:1: <b>unknown</b> key" });
      expect(await page.textContent(".header .watch-error")).toContain("s.yaml:2:1: <b>unknown</b> key");
      rerun("n1");
      expect(await page.textContent(".edit-note")).toMatch(/Gained: no outage, instead of an outage of/);
      await expect.poll(() => page.textContent(".clock")).toBe(time);
    } finally {
      await server.close();
    }
  },
  FIRST_VISIT,
);
