// @module-tag browser
import { beforeAll, expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { kindOf } from "../../../sim/metrics/kinds/kind.ts";
import { run } from "../../runs.ts";
import { introOf } from "../../../viz/live/intro.ts";
import { scenarios } from "../../../viz/scenarios.ts";
import { scenarioFrom } from "../../../viz/workerRun.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn } from "../idle.ts";
import { at, LAPTOP, open, press, results, skip } from "./hands.ts";
import { fragmentOf } from "../../../viz/live/address.ts";

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

const intros = scenarios.filter(({ id }) => id.startsWith("intro/"));

/** Whether each property holds. A scenario that expects a violation passes if it does not. */
function verdictsOfRun(source: string): { [check: string]: string } {
  // A session has no chip for the guarantees that are decided at the end of a run.
  const overrides = /^expect:/m.test(source) ? [{ path: "guarantees", value: "off" }] : [];
  const scenario = scenarioFrom(source, { name: "intro", seed: undefined, overrides });
  const { result } = run(scenario);
  expect(result.verdict, source).toBe("pass");
  const checks = result.expectations.filter(({ name }) => name !== "returns" && !(name in result.metrics));
  const losses = Object.entries(result.metrics).filter(
    ([name, count]) => /^(writes|work\..*)\.lost$/.test(name) && count !== null,
  );
  const harms = Object.entries(scenario.protocol.metrics ?? {}).filter(
    ([name, metric]) => metric.harm === true && kindOf(metric) !== "gauge" && result.metrics[`${name}.count`],
  );
  return Object.fromEntries([
    ...harms.map(([name]) => [`${name}.count`, "fail"]),
    ...checks.map(({ name, harm }) => [name, harm ? "fail" : "pass"]),
    ...losses.map(([name, count]) => {
      const work = result.work?.find((one) => name === `work.${one.name}.lost`);
      return [name, count !== 0 ? "fail" : work && work.completed < work.accepted ? "unknown" : "pass"];
    }),
  ]);
}

/** A guarantee of convergence has a chip, although `verdictsOfRun` turns the guarantees off. */
function convergenceInRun(source: string): string | undefined {
  const { result } = run(scenarioFrom(source, { name: "intro", seed: undefined, overrides: [] }));
  return result.expectations.find(({ name }) => name === "converged")?.verdict;
}

test("every bundled protocol has a summary and a Show me", () => {
  expect(Object.keys(protocols).filter((name) => !protocols[name]!.summary || !introOf(name))).toEqual([]);
});

const PER_PAGE = 4;

for (let first = 0; first < intros.length; first += PER_PAGE) {
  const some = intros.slice(first, first + PER_PAGE);
  slowBrowserTest(
    `Show me ends with the verdicts of \`run\` for ${some.map(({ protocol }) => protocol).join(", ")}`,
    async (page) => {
      await open(page, `${base}#live=crdt-g-set`);
      for (const { protocol, source, title } of some) {
        await page.selectOption('select[aria-label="Protocol"]', protocol);
        await page.locator(".live-show", { hasText: title }).locator("button").dispatchEvent("click");
        await page.waitForSelector(".live-intro h2");
        await page.locator(".live-bar input").press("End");
        await page.locator(".live-steps", { hasText: "You take over" }).waitFor();
        await drawn(page);
        const chips = await page.$$eval(".live-check", (all) =>
          all.map((chip) => [chip.getAttribute("data-check")!, /is-(pass|fail|unknown)/.exec(chip.className)![1]!]),
        );
        const expected = verdictsOfRun(source);
        // A protocol without invariants has no chip for them, and one without replicas none for lost writes.
        const shown = { invariants: "pass", "writes.lost": "pass", ...Object.fromEntries(chips) };
        const converged = "converged" in shown ? convergenceInRun(source) : undefined;
        expect.soft(shown, protocol).toEqual({ "writes.lost": "pass", converged, ...expected });
      }
    },
    LAPTOP,
  );
}

slowBrowserTest(
  "Show me pauses by itself, and the user continues from there",
  async (page) => {
    await open(page, `${base}#live=two-phase-commit`);
    await page.locator(".live-show button").click();
    await page.waitForSelector(".live-intro h2");
    await page.getByLabel("Speed").selectOption("10× faster");
    await page.getByRole("button", { name: "Play", exact: true }).waitFor();
    expect(await results(page)).toEqual([expect.stringMatching(/^timed out after /)]);
    await at(page, "n1", "Restart");
    await skip(page);
    await at(page, "n1", "Read k1");
    await skip(page);
    expect(await results(page)).toEqual(["read 1"]);
    await press(page, "invariants");
    expect(await page.locator(".live-invariants").textContent()).toContain("atomicity");
  },
  LAPTOP,
);

slowBrowserTest(
  "a preset's client writes where it is drawn, and Show me plays the preset",
  async (page) => {
    const setups = [{ protocol: "cassandra", nodes: 3 }];
    await open(page, `${base}#${await fragmentOf({ setups, actions: [] })}`);
    await at(page, "n3", "Isolate");
    for (const name of ["n3", "n1"]) {
      await at(page, name, "Write k1");
      await skip(page);
      expect((await results(page))[0]).toMatch(/^wrote /);
    }
    await press(page, "Show me");
    await page.locator(".live-intro h2", { hasText: "Cassandra: reads at LOCAL_ONE" }).waitFor();
  },
  LAPTOP,
);
