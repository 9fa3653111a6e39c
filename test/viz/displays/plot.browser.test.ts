// @module-tag browser
/** The timeline, on the first screen. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { serve } from "../../../sim/cli/view/serve.ts";
import { viewerFolder } from "../../../sim/platform/package.node.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { barriersOn } from "../layout/access.ts";
import { slowBrowserTest } from "../browser.ts";
import { replayDrawn, settled } from "../idle.ts";
import { FIRST_VISIT } from "../layout/panes.ts";

const SCENARIO = `version: 1
protocol: lww-register
nodes: 3
duration: 4s
faults: [{ name: <b>x</b>, at: 1s, for: 2s, isolate: n3 }]
workload:
  clients: 1
  script:
    - { at: 1500ms, client: c1, write: k, value: 1, to: n1 }
    - { at: 2s, client: c1, read: k, to: n3 }
expect: { invariants: true }`;

slowBrowserTest(
  "a click on a stale read explains it, a drag scrubs, the figure is saved, and a phone opens with the plot in view",
  async (page) => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "s.yaml"), SCENARIO);
    const { files } = JSON.parse((await splitbrain(["run", "s.yaml", "--json"], { cwd })).stdout);
    const server = await serve({ viewer: viewerFolder(), trace: () => join(cwd, files.trace), port: 0 });
    try {
      await page.emulateMedia({ colorScheme: "light" });
      await page.goto(server.url);
      await replayDrawn(page);
      const picture = page.locator(".overview-strip");
      expect(await page.textContent(".timeline .fates")).toMatch(/^stale/);
      expect(await page.textContent(".impact")).toMatch(/caught up/);
      const box = (await picture.boundingBox())!;
      await page.mouse.move(box.x + 100, box.y + 3);
      await page.mouse.down();
      await page.mouse.move(box.x + box.width + 2, box.y + 3);
      await page.mouse.up();
      await expect.poll(() => page.textContent(".clock")).toMatch(/^4\.000/);
      await page.goto(`${server.url}#w=2000000000-2000100000`);
      await settled(page);
      // The read's bar fills this range, just below the line of faults.
      await page.click(".timeline-field", { position: { x: 200, y: 25 } });
      await settled(page);
      await page.reload();
      expect(await page.textContent(".operation-why")).toMatch(
        /missed c1's write k 1\. n1 acknowledged .* but n3 answered/,
      );
      await expect.poll(() => page.textContent(".now")).toMatch(/c1.* read.* k/);
      expect(await page.textContent(".clock")).toMatch(/^2\.0/);
      const [card, drawing] = await Promise.all(
        [".operation-card", ".timeline"].map((one) => page.locator(one).boundingBox()),
      );
      expect(card!.y + card!.height).toBeLessThan(drawing!.y + 1);
      await page.click("text=Go to c1: write k 1");
      await expect
        .poll(() => page.textContent(".operation-why"))
        .toMatch(/write k 1.*answered by n1.*Attemptsn1 at 1\.5/);
      // The first step is the fault, from 1s to 3s.
      for (const key of ["Home", "j"]) await page.keyboard.press(key);
      await settled(page);
      expect(page.url()).toContain("&w=500000000-4000000000");
      await page.click(".of-view");
      await page.click("text=Save SVG");
      await page.fill(".save-figure [type=number]", "5");
      await page.getByLabel("With the steps as text").uncheck();
      const [file] = await Promise.all([page.waitForEvent("download"), page.click(".save-figure >> text=Download")]);
      await splitbrain(
        ["export", files.trace, "--to", "svg", "--out", "o", "--range", "500ms..4s", "--width", "5in", "--bare"],
        { cwd },
      );
      expect(readFileSync(await file.path(), "utf8")).toBe(readFileSync(join(cwd, "o/s-seed1.svg"), "utf8"));
      await page.click(".impact summary");
      expect(await barriersOn(page)).toEqual([]);
      await page.setViewportSize({ width: 390, height: 844 });
      await page.keyboard.press("Escape");
      await page.locator(".operation-card").waitFor({ state: "hidden" });
      const [plot, controls] = [
        await page.locator(".timeline").boundingBox(),
        await page.locator(".transport").boundingBox(),
      ];
      expect(plot!.y + plot!.height).toBeLessThan(controls!.y);
    } finally {
      await server.close();
    }
  },
  FIRST_VISIT,
);
