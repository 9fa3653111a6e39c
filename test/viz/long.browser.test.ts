// @module-tag browser
import { expect } from "vitest";
import { readTrace } from "../../sim/trace/decode.ts";
import { serveViewer, slowBrowserTest } from "./browser.ts";
import { drawn } from "./idle.ts";
import { longRun } from "./long-run.ts";

slowBrowserTest(
  "a long run opens where its logs part, and its panels catch up after a rush through it",
  async (page) => {
    // Frames of 16 ms as the page sees them, however busy the machine is.
    await page.addInitScript(() => {
      const request = requestAnimationFrame;
      let [last, now] = [0, 1000];
      window.requestAnimationFrame = (draw) =>
        request((real) => {
          if (real !== last) [last, now] = [real, now + 16];
          draw(now);
        });
    });
    await page.goto(`${await serveViewer({ long: longRun() })}long/`);
    await expect.poll(() => page.textContent(".state .table-note")).toContain("logs diverge at index");
    await drawn(page);
    const isRushing = await page.evaluate(async () => {
      const scrub = document.querySelector(".scrub") as HTMLInputElement;
      for (const event of [20_000, 40_000, 60_000, 150_000]) {
        scrub.value = String(event);
        scrub.dispatchEvent(new Event("input"));
        await new Promise((drawn) => void requestAnimationFrame(drawn));
      }
      return document.querySelector(".viewer.is-rushing") !== null;
    });
    expect(isRushing).toBe(true);
    await expect.poll(() => page.textContent(".inspector")).toContain("150,000");
    await expect.poll(() => page.textContent(".state .table-note")).toMatch(/committed$/);
    expect(await page.locator(".is-rushing").count()).toBe(0);
  },
);

slowBrowserTest(
  "a damaged block is named when somebody looks at it, and the rest of the run can still be read",
  async (page) => {
    const damaged = Uint8Array.from(longRun());
    const { event, offset } = readTrace(damaged).blocks[35]!;
    damaged[offset + 1000]! ^= 1;
    await page.goto(`${await serveViewer({ damaged })}damaged/#e=${event + 2000}`);
    await expect.poll(() => page.textContent(".is-lost[role=alert]")).toContain("block 35 does not match its checksum");
    await page.click(".tab.of-state");
    await expect.poll(() => page.isVisible(".state-body")).toBe(false);
    await page.locator(".scrub").fill("20000");
    await expect.poll(() => page.textContent(".inspector")).toContain("20,000");
    await expect.poll(() => page.isVisible(".state-body")).toBe(true);
  },
);
