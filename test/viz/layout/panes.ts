/** A stored layout with the tabs Event and Events open, for tests and benchmarks of those. */
import type { BrowserContext } from "playwright-core";
import { LAYOUT_KEY } from "../../../viz/panes/layout.ts";

export async function openPanes(context: BrowserContext): Promise<void> {
  await context.addInitScript((key) => {
    try {
      localStorage.setItem(key, JSON.stringify({ open: ["details"] }));
    } catch {
      // about:blank has no storage.
    }
  }, LAYOUT_KEY);
}

/** Options of `browserTest` for a browser that has stored no layout. */
export const FIRST_VISIT = { storageState: { cookies: [], origins: [] }, viewport: { width: 1366, height: 768 } };
