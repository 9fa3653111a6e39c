// @module-tag browser
// @module-tag extended
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseXml } from "@rgrove/parse-xml";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { folderWith } from "../../cli/hunting.ts";
import { outcomeOf, printed, splitbrain, start } from "../../cli/cli.ts";
import { barriersOn } from "../layout/access.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";

const TEXT = `version: 1
name: "Stores <b>&"
protocol: raft
nodes: 3
duration: 2s
workload: { clients: 2, rate: 30/s, until: 1500ms }
faults: [{ at: 600ms, for: 300ms, isolate: n1 }]
expect: { invariants: true }
experiment:
  repeat: 5
  cells: { raft: { options.preVote: true }, register: { protocol: lww-register } }
  measure: [latency.p50, linearizable]
  plot: { cdf: latency.p50 }
`;

async function download(page: Page, name: string, section?: string): Promise<string> {
  const scope =
    section === undefined ? page : page.locator("section", { has: page.locator("h2", { hasText: section }) });
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    scope.getByRole("button", { name }).first().click(),
  ]);
  return readFileSync(await file.path(), "utf8");
}

function rowsOf(csv: string): { [column: string]: string }[] {
  const [head, ...rows] = csv
    .trim()
    .split("\n")
    .map((line) => line.split(","));
  return rows.map((row) => Object.fromEntries(row.map((value, at) => [head![at], value])));
}

slowBrowserTest(
  "an experiment has the figures of `sweep`, can be cancelled, and its points open their runs",
  async (page) => {
    const cwd = folderWith({ "scenario.yaml": `\uFEFF${TEXT.replaceAll("\n", "\r\n")}` });
    const { files } = JSON.parse(
      (await splitbrain(["sweep", "scenario.yaml", "--json", "--workers", "1"], { cwd })).stdout,
    );
    const table = readFileSync(join(cwd, files.table), "utf8");
    const ranked = (cell: string) =>
      rowsOf(table)
        .filter((row) => row["cell"] === cell)
        .sort((a, b) => Number(a["latency.p50Ns"]) - Number(b["latency.p50Ns"]));
    const figures = (): Promise<string[]> => page.locator("table.figures td:not(.command)").allTextContents();
    await page.goto(pathToFileURL(join(cwd, files.page)).href);
    const written = await figures();
    await page.locator('.is-overview [data-cell="1"]').first().click();
    expect(await page.textContent(".digest")).toBe(ranked("register")[2]!["digest"]);

    await page.goto(await serveViewer({}));
    await page.setInputFiles("input[type=file]", join(cwd, "scenario.yaml"));
    await page.getByRole("button", { name: "Run the whole experiment" }).click();
    await page.getByText("Finished.", { exact: true }).waitFor();
    expect(await figures()).toEqual(written);
    expect(await download(page, "Download all runs")).toBe(table);
    const mean = ranked("raft").reduce((sum, row) => sum + Number(row["latency.p50Ns"]), 0) / 5;
    expect(Number(rowsOf(await download(page, "Download CSV", "Comparison"))[0]!["value"])).toBeCloseTo(mean);
    expect(await download(page, "Download SVG", "Over time")).toBe(readFileSync(join(cwd, files.figure), "utf8"));
    expect(await page.textContent(".over-time svg")).toContain("Reads that succeed");
    expect(await download(page, "Download CSV", "Over time")).toMatch(/^cell,metric,timeNs,.*\nraft,availability,-/);
    const svg = await download(page, "Download SVG", "Comparison");
    expect(parseXml(svg).text).toContain("register");
    expect(svg).not.toMatch(/var\(|oklab|class=/);
    expect(await barriersOn(page)).toEqual([]);
    await page.locator('.plot [data-cell="0"]').last().press("Enter");
    expect(await page.textContent(".digest")).toBe(ranked("raft")[4]!["digest"]);

    await page.goBack();
    await page.getByLabel("Seeds per cell").fill("50000");
    await page.getByRole("button", { name: "Run", exact: true }).click();
    await page.getByRole("button", { name: "Cancel" }).click();
    const status = await page.getByText(/^Cancelled/).textContent();
    const seeds = Number(/finished (\d+) of 50,000 seeds/.exec(status!)![1]);
    expect(rowsOf(await download(page, "Download all runs"))).toHaveLength(2 * seeds);
  },
);

slowBrowserTest("the trace of one cell leads to the whole experiment, with its --set and --seed", async (page) => {
  const cwd = folderWith({ "mine.yaml": TEXT.replace("options.preVote: true", "nodes: 5") });
  const settings = ["mine.yaml", "--seed", "7", "--set", "nodes=4", "--set", "experiment.repeat=2", "--json"];
  const filesOf = async (...args: string[]) => JSON.parse((await splitbrain(args, { cwd })).stdout).files;
  const { trace } = await filesOf("run", ...settings);
  const { table } = await filesOf("sweep", ...settings, "--workers", "1");
  await page.goto(await serveViewer({}));
  await page.setInputFiles("input[type=file]", join(cwd, trace));
  await page.getByRole("button", { name: "Run the whole experiment" }).click();
  await page.getByText("Finished.", { exact: true }).waitFor();
  expect(await download(page, "Download all runs")).toBe(readFileSync(join(cwd, table), "utf8"));
  expect(await download(page, "Download scenario.yaml")).toContain("seed: 7");
});

browserTest("`view` runs an experiment with a user's module, with the results of `sweep`", async (page) => {
  const cwd = folderWith({
    "mine.ts": `import { extend } from "splitbrain";\nexport default extend("raft", { name: "mine" }, () => ({}));`,
    "mine.yaml": TEXT.replace("protocol: lww-register", "protocol: ./mine.ts").replace("repeat: 5", "repeat: 2"),
  });
  const { files } = JSON.parse((await splitbrain(["sweep", "mine.yaml", "--json", "--workers", "1"], { cwd })).stdout);
  const child = start(["view", "mine.yaml", "--port", "0", "--quiet"], { cwd });
  const ended = outcomeOf(child);
  try {
    await page.goto((await printed(child, "stdout", /\n/)).trim());
    await page.getByRole("button", { name: "Run the whole experiment" }).click();
    await page.getByText("Finished.", { exact: true }).waitFor();
    expect(await download(page, "Download all runs")).toBe(readFileSync(join(cwd, files.table), "utf8"));
    // The page polls for saves, and would log an error once the server has stopped.
    await page.goto("about:blank");
  } finally {
    child.kill("SIGINT");
  }
  await ended;
});

slowBrowserTest("a violated level opens a replay that fails it, and a slice opens at its start", async (page) => {
  const sliced = `${TEXT.replace("raft: { options.preVote: true }", "raft: { nodes: 1 }")}  slices: [late]\nslices: { late: { between: [1s, 2s] } }\n`;
  const cwd = folderWith({ "scenario.yaml": sliced.replace("rate: 30/s", "rate: 30/s, keys: { count: 1 }") });
  const { files } = JSON.parse(
    (await splitbrain(["sweep", "scenario.yaml", "--json", "--workers", "1"], { cwd })).stdout,
  );
  const choose = async (measure: string): Promise<void> => {
    await page.goto(pathToFileURL(join(cwd, files.page)).href);
    await page.locator(`[data-cell="1"][data-measure="${measure}"]`).first().click();
    await page.waitForSelector(".digest", { state: "attached" });
  };
  await choose("linearizable");
  await page
    .getByText(/Read of k1 by c\d returned/)
    .first()
    .waitFor({ state: "attached" });
  expect(await page.getByText("Every expectation holds").count()).toBe(0);
  await choose("latency.p50@late");
  expect(page.url()).toContain("t=1000000000");
});
