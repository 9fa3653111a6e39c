// @module-tag extended
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ScenarioError, verify } from "../../../sim/index.ts";
import { slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";

const KILL = "[{ when: after-charge, for: 1s, kill: emitter }]";

async function newShop(): Promise<{ readonly cwd: string; readonly scenario: string }> {
  const cwd = emptyFolder();
  await splitbrain(["new", "services"], { cwd });
  return { cwd, scenario: join(cwd, "shop.yaml") };
}

const errorOf = (verified: Promise<unknown>): Promise<Error> =>
  verified.then(
    () => new Error("it passed"),
    (error: Error) => error,
  );

test("verify throws the assertion, its line, the faults, the log and a command", { timeout: 300_000 }, async () => {
  const { cwd, scenario } = await newShop();
  const error = await errorOf(verify(scenario, { set: { faults: KILL }, out: join(cwd, "out") }));
  expect(error).toBeInstanceOf(ScenarioError);
  expect(error.message).toMatch(
    /^AssertionError: order \S+ was charged 2 times\n[^]*kill worker-\d for 1s[^]*charged for order[^]*npx splitbrain run \S*shop.yaml/,
  );
  expect(error.stack).toContain(`${join(cwd, "shop.sim.ts")}:17:`);
});

test("explain names the worker's line for its last request before the kill", slow, async () => {
  const { cwd } = await newShop();
  const { stdout } = await splitbrain(["explain", "shop.yaml", "--set", `faults=${KILL}`, "--runs", "0"], { cwd });
  expect(stdout).toMatch(/POST \/charges\/[^]*?↳ shop\/worker\.ts:6\b/);
});

test("a hunt shrinks the template's bug, and passes once it is fixed", { ...slow, timeout: 900_000 }, async () => {
  const { cwd, scenario } = await newShop();
  const options = { runs: 30, workers: 1, out: join(cwd, "out") };
  const { message } = await errorOf(verify(scenario, options));
  expect(message).toMatch(/was charged 2 times[^]*\nFaults:\n.*\n\n/);
  const worker = join(cwd, "shop/worker.ts");
  const fixed = readFileSync(worker, "utf8").replace("/charges/${order}`", '$&, { "Idempotency-Key": order }');
  writeFileSync(worker, fixed);
  expect(await verify(scenario, options)).toMatchObject({ runs: 30 });
});
