/** What axe-core finds wrong on a page: contrast, names, nested controls and the like. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Page } from "playwright-core";
import { drawn } from "../idle.ts";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

interface Result {
  readonly violations: readonly {
    readonly id: string;
    readonly nodes: readonly { readonly target: readonly string[]; readonly failureSummary?: string }[];
  }[];
}

/** A line for each element that somebody cannot see, hear or reach; on the whole page, or in a part of it. */
export async function barriersOn(page: Page, part = "html"): Promise<string[]> {
  await drawn(page);
  // Colours that fade in have no contrast yet.
  await page.evaluate(async () => {
    await Promise.all(document.getAnimations().map((animation) => animation.finished.catch(() => undefined)));
  });
  await page.evaluate(axe);
  const { violations } = (await page.evaluate(`axe.run(${JSON.stringify(part)})`)) as Result;
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(
      ({ target, failureSummary = "" }) =>
        `${id}: ${target.join(" ")} – ${failureSummary.split("\n").slice(1, 2).join("").trim()}`,
    ),
  );
}
