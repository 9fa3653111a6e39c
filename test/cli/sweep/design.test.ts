// @module-tag browser
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import type { SweepJson } from "../../../sim/campaign/sweep/json.ts";
import { barriersOn } from "../../viz/layout/access.ts";
import { serveViewer, slowBrowserTest } from "../../viz/browser.ts";
import { splitbrain } from "../cli.ts";
import { hasLines, startHeld } from "../held.ts";
import { folderWith } from "../hunting.ts";

const TEXT = `version: 1
protocol: abd
duration: 1s
workload: { rate: 10/s, arrivals: regular }
expect: { availability: "> 99%" }
experiment:
  repeat: 1
  minimize: messages.perOperation
  against: latency.p50
  survive: node
  failover: 0s
  cells: { two: { nodes: 2 }, "three <b>": { nodes: 3 }, four: { nodes: 4 } }
`;
const SWEEP = ["sweep", "s.yaml", "--workers", "1"];
const BASE = ".splitbrain/s-seed1.sweep";
const LONG_MS = 180_000;

const resultIn = (cwd: string): SweepJson => JSON.parse(readFileSync(join(cwd, `${BASE}.json`), "utf8"));

test(
  "an interrupted search resumes, opens with its answer, and writes a winner that repeats its run",
  async () => {
    const cwd = folderWith({ "s.yaml": TEXT });
    await (await startHeld(SWEEP, cwd, join(cwd, `${BASE}.jsonl`), hasLines(5))).signal("SIGKILL");
    const merged = async () => JSON.parse((await splitbrain(["merge", `${BASE}.jsonl`, "--json"], { cwd })).stdout);
    expect(await merged()).toMatchObject({ best: null, verdict: "unknown" });

    const { code, stdout } = await splitbrain([...SWEEP, "--resume", "--runs", "2"], { cwd });
    expect(stdout).toMatch(/^The best design is three <b>, with messages.perOperation \d/);
    expect(stdout).toMatch(/✗ +two [^]*without n1, availability is 0%, not > 99%/);
    expect(code).toBe(0);
    const { best, ranking, files, failures } = resultIn(cwd);
    expect(failures).toEqual([]);
    expect(await merged()).toMatchObject({ best, ranking, verdict: "pass" });
    const { digest } = JSON.parse((await splitbrain(["run", files.best!, "--json"], { cwd })).stdout);
    expect(readFileSync(join(cwd, files.table!), "utf8")).toMatch(new RegExp(`three <b>.*${digest}`));

    const none = await splitbrain([...SWEEP, "--set", "expect.latency.p50=< 1us"], { cwd });
    expect([none.code, none.stdout.split("\n")[0]]).toEqual([1, "No design meets the constraints."]);
    expect(existsSync(join(cwd, files.best!))).toBe(false);
  },
  LONG_MS,
);

slowBrowserTest("the browser finds the same ranking, and a point or a loss opens its replay", async (page) => {
  const cwd = folderWith({ "s.yaml": TEXT });
  await splitbrain(SWEEP, { cwd });
  const rows = (): Promise<string[]> => page.locator(".is-ranking tbody tr").allTextContents();
  const digest = async (): Promise<string> => (await page.textContent(".digest"))!;
  await page.goto(pathToFileURL(join(cwd, `${BASE}.html`)).href);
  const written = await rows();
  expect(written[0]).toContain("three <b>");
  const plot = page.locator(`.plot[aria-label$="against latency.p50"]`);
  expect((await plot.locator(".point-label").allTextContents())[0]).toContain("three <b>");
  expect(await page.locator('.plot[aria-label$="worst case after a loss"] .point-label').count()).toBeGreaterThan(0);
  expect(await plot.locator(".ring").count()).toBe(resultIn(cwd).ranking!.filter((row) => row.isOnFrontier).length);
  await plot.locator('[data-cell="1"]').click();
  expect(readFileSync(join(cwd, `${BASE}.csv`), "utf8")).toMatch(new RegExp(`three <b>.*${await digest()}`));

  await page.goto(await serveViewer({}));
  await page.setInputFiles("input[type=file]", join(cwd, "s.yaml"));
  await page.getByRole("button", { name: "Run the whole experiment" }).click();
  await page.getByText("Finished.", { exact: true }).waitFor();
  expect(await rows()).toEqual(written);
  expect(await barriersOn(page)).toEqual([]);
  await page.getByText("without n1, availability").click();
  expect(readFileSync(join(cwd, `${BASE}.jsonl`), "utf8")).toContain(`"kind":"fail","digest":"${await digest()}"`);
});
