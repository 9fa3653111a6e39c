/** Every bundled scenario can be hunted, however long it lasts, unless it has too many nodes for random faults. */
import { expect, test } from "vitest";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { dated, isNightly, slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { bundled, bundledContext } from "../scenario/bundled.ts";

test.each(["10m", "3h", "40d"])("random faults over %s fit into a scenario", slow, (duration) => {
  for (let seed = 1; seed <= 6; seed += 1) {
    const fields = { protocol: "raft", nodes: 5, seed, duration, workload: { clients: 0 }, faults: [{ random: {} }] };
    const { world } = parseScenario(JSON.stringify(fields), bundledContext);
    expect(world.faults.length, `seed ${seed}`).toBeGreaterThan(0);
  }
});

const LONG_SCENARIOS = ["workflow/trip-booking", "workflow/scheduler-down"];
const TOO_LARGE = "experiments/ten-thousand-nodes";
const allNames = bundled.map(([path]) => path.replace(/\.yaml$/, ""));
const names = isNightly ? allNames.filter((name) => name !== TOO_LARGE) : LONG_SCENARIOS;

test("a cluster above the limit for random faults is refused, with that limit", async () => {
  const { code, stderr } = await splitbrain(["hunt", TOO_LARGE], { cwd: emptyFolder() });

  expect(code).toBe(2);
  expect(stderr).toContain("`random` supports at most 1,000 nodes");
});

// Many scenarios show a failure on purpose, so any verdict will do. An error has no verdict.
test.each(names)("a hunt of %s reaches a verdict", slow, async (name) => {
  const flags = ["--runs", "1", "--seed", String(dated(1)), "--workers", "1", "--time", "30s", "--json"];
  const { stdout, stderr } = await splitbrain(["hunt", name, ...flags], { cwd: emptyFolder() });

  expect(stderr).not.toMatch(/^error:/m);
  const { verdict, outcomes } = JSON.parse(stdout);
  expect(["pass", "fail", "unknown"]).toContain(verdict);
  expect(outcomes.error ?? 0).toBe(0);
});
