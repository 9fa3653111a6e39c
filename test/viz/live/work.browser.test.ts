// @module-tag browser
/** Counts the browser's work for one action. `npm run bench live` measures the time. */
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { fragmentOf } from "../../../viz/live/address.ts";
import type { TimedAction } from "../../../viz/live/wire.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn } from "../idle.ts";
import { LAPTOP, node, open } from "./hands.ts";

interface BrowserEvent {
  readonly name: string;
  readonly args: { readonly elementCount?: number };
}

/** How many elements the browser restyles while the user opens a menu and writes. */
async function restyledByWrite(page: Page): Promise<number> {
  const browser = page.context().browser()!;
  await browser.startTracing(page, { categories: ["devtools.timeline"] });
  await node(page, "n1").dispatchEvent("click");
  await page.locator(".is-calls button").first().dispatchEvent("click");
  await drawn(page);
  const events: BrowserEvent[] = JSON.parse(String(await browser.stopTracing())).traceEvents;
  return events.reduce((sum, { name, args }) => sum + (name === "UpdateLayoutTree" ? (args.elementCount ?? 0) : 0), 0);
}

slowBrowserTest(
  "a write does not restyle the earlier steps of the story",
  async (page) => {
    const base = await serveViewer({});
    const setups = [{ protocol: "quorum-store" }, { protocol: "lww-register" }];
    const restyledAfter = async (reads: number): Promise<number> => {
      const read = { type: "call", slot: 0, f: "read", key: "k1" } as const;
      const actions = Array.from({ length: reads }, (_, at): TimedAction => ({ ...read, at: 1e9 + at * 1e8 }));
      await page.goto("about:blank");
      await open(page, `${base}#${await fragmentOf({ setups, actions, now: 10e9 })}`);
      return restyledByWrite(page);
    };
    const short = await restyledAfter(5);
    // The story is full, so the write also removes its first step.
    const long = await restyledAfter(70);
    expect(short).toBeGreaterThan(0);
    // Each of the 60 actions has a mark on the time bar, which moves, and nine elements in the story.
    expect(long - short).toBeLessThan(2 * 60);
  },
  LAPTOP,
);
