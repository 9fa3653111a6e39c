/** Recomputes the guides' tables of figures. Each figure must be right to its last digit. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { read } from "../house/source.ts";
import { textsOf } from "./pages.ts";

interface Table {
  readonly guide: string;
  /** The start of its header. */
  readonly header: string;
  /** By default, the guide's last scenario. */
  readonly scenario?: string;
  /** The figures are means over these. */
  readonly seeds?: readonly number[];
  /** The options of each row. */
  readonly rows: readonly string[];
  /** The metric of each column with figures. */
  readonly metrics: { readonly [column: number]: string };
}

const tables: Table[] = [
  {
    guide: "systems/cassandra",
    header: "Reads",
    rows: ["", "write_consistency=EACH_QUORUM", "consistency=QUORUM"],
    metrics: { 2: "availability", 4: "latency.p50Ns" },
  },
  {
    guide: "systems/patroni",
    header: "setting",
    rows: ["", "ttl=20 loop_wait=2 retry_timeout=3", "synchronous_mode=on"],
    metrics: { 1: "writes.lost", 2: "unavailable.writesNs", 3: "latency.p50Ns" },
  },
];

const UNITS: { readonly [unit: string]: number } = { "": 1, "%": 0.01, ms: 1e6, s: 1e9 };

function figureOf(cell: string) {
  const [, bound, minutes = "0", digits = "NaN", unit = ""] =
    /^(≥)?(?:(\d+)m)?([\d.]+)(ms|s|%)?$/.exec(cell.replace(/[ ,]/g, "")) ?? [];
  const scale = UNITS[unit]!;
  const lastDigit = scale / 10 ** (digits.split(".")[1]?.length ?? 0);
  return { value: (60 * Number(minutes) + Number(digits)) * scale, lastDigit, isBound: bound !== undefined };
}

test.each(tables)("the table $header in the $guide guide has today's figures", slow, async (table) => {
  const page = `scenarios/manual/${table.guide}.md`;
  const lines = read(page)
    .split("\n\n")
    .find((block) => block.startsWith(`| ${table.header} |`))!
    .split("\n")
    .slice(2);
  expect(lines).toHaveLength(table.rows.length);
  const cwd = emptyFolder();
  if (table.scenario === undefined) writeFileSync(join(cwd, "s.yaml"), textsOf(page, "yaml").at(-1)!);
  for (const [at, options] of table.rows.entries()) {
    const settings = options.split(" ").flatMap((one) => (one ? ["--set", `options.${one}`] : []));
    const results = [];
    for (const seed of table.seeds?.map((one) => ["--seed", String(one)]) ?? [[]]) {
      const args = ["run", table.scenario ?? "s.yaml", "--json", "--no-trace", ...seed, ...settings];
      results.push(JSON.parse((await splitbrain(args, { cwd })).stdout));
    }
    for (const [column, metric] of Object.entries(table.metrics)) {
      const { value, lastDigit, isBound } = figureOf(lines[at]!.split("|")[Number(column) + 1]!);
      const mean = results.reduce((sum, { metrics }) => sum + metrics[metric], 0) / results.length;
      const label = `${metric} is ${mean} for ${lines[at]}`;
      expect.soft(Math.abs(mean - value), label).toBeLessThanOrEqual(lastDigit / 2);
      const bounds: string[] = results.flatMap(({ lowerBounds = {} }) => Object.keys(lowerBounds));
      expect
        .soft(
          bounds.some((name) => [name, `${name}Ns`].includes(metric)),
          label,
        )
        .toBe(isBound);
    }
  }
});

test("the table of packet loss has the figures of its sweep", slow, async () => {
  const page = "scenarios/manual/experiments/partial-failures.md";
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "loss.yaml"), textsOf(page, "yaml")[0]!);
  const { code, stdout } = await splitbrain(["sweep", "loss.yaml", "--json"], { cwd });
  expect(code).toBe(Number(/The sweep exits with (\d)/.exec(read(page))?.[1]));
  const rows = read(page).match(/^\| \d+% \|.*/gm)!;
  expect(JSON.parse(stdout).cells).toHaveLength(4 * rows.length);
  for (const [at, { metrics }] of JSON.parse(stdout).cells.entries()) {
    const cell = rows[at % rows.length]!.split("|")[2 + Math.floor(at / rows.length)]!;
    const [share, latency] = cell.split(",").map(figureOf);
    expect(Math.abs(metrics["availability"].mean - share!.value), cell).toBeLessThanOrEqual(share!.lastDigit / 2);
    expect(Math.abs(metrics["latency.p50"].meanNs - latency!.value), cell).toBeLessThanOrEqual(latency!.lastDigit / 2);
  }
});
