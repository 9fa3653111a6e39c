import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { sampled, slow } from "../../cases.ts";
import { splitbrain } from "../cli.ts";
import { folderWith } from "../hunting.ts";

const SCRIPT = fileURLToPath(new URL("five-regions.mjs", import.meta.url));

test("an independent script confirms the figures of the five-region experiment", slow, async () => {
  const [cwd, runs] = [folderWith({}), sampled(1, 10)];
  const exitCode = async (command: string, flags: string) =>
    (await splitbrain([command, "experiments/five-regions", "--quiet", ...flags.split(" ")], { cwd })).code;
  expect(await exitCode("sweep", `--runs ${runs} --workers 1 --out .`)).toBe(0);
  for (const cell of ["raft", "quorum", "gossip"])
    for (let seed = 1; seed <= runs; seed += 1)
      expect(await exitCode("run", `--no-trace --seed ${seed} --set experiment.cell=${cell} --out ${cell}`)).toBe(0);
  // Three cells and four metrics, overall and in five slices.
  expect(execFileSync(process.execPath, [SCRIPT, cwd], { encoding: "utf8" })).toBe(`${3 * 4 * 6} figures confirmed\n`);
});
