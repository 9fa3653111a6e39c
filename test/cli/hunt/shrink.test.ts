import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { HuntFailure } from "../../../sim/app/hunt/result.ts";
import { splitbrain } from "../cli.ts";
import { folderWith, moduleWith, withModule } from "../hunting.ts";
import { hasSignals, QUOTE } from "../../platform.ts";
import { slow } from "../../cases.ts";

const third = moduleWith('if (state.reads === 3) throw new Error("the third");');

it.runIf(hasSignals)(
  "a hunt that is interrupted while shrinking says so, and its command finishes the work",
  slow,
  async () => {
    // Only workers have `process.send`, and only shrinking runs the protocol this far in the main process.
    const read = `if (state.reads === 3 && process.send === undefined && process.argv.includes("hunt")) process.isSignalled ??= process.kill(process.pid, "SIGINT");
    if (state.reads === 3) throw new Error("the third");`;
    const cwd = folderWith({ "mine.js": moduleWith(read), "mine.yaml": withModule });
    const hunt = await splitbrain(["hunt", "mine.yaml", "--workers", "1"], { cwd, isApart: true });
    expect(hunt.code).toBe(130);
    expect(hunt.stdout.replace(/\s+/g, " ")).toMatch(/Shrinking stopped early at .*, because it was interrupted\./);

    const [, command = ""] = /^ +shrink +.* (shrink \S+)$/m.exec(hunt.stdout) ?? [];
    const { code, stdout } = await splitbrain(command.split(" "), { cwd });
    expect([code, stdout]).toEqual([1, expect.stringContaining("Shrunk to 0 faults and 3 operations.") as string]);
    const file = readFileSync(join(cwd, ".splitbrain/mine-seed1.failure.yaml"), "utf8");
    expect(file.match(/read: k\d+/g)).toHaveLength(3);
  },
);

it("shrink leaves a user's scenario as it is, and says when its time ran out", slow, async () => {
  const cwd = folderWith({ "mine.js": third, "mine.yaml": withModule });
  const { code, stdout } = await splitbrain(["shrink", "mine.yaml", "--time", "1ms", "--json"], { cwd });
  const { shrinkingStopped, scenario, reproduced } = JSON.parse(stdout) as HuntFailure;
  expect([code, shrinkingStopped, reproduced]).toEqual([1, "time", true]);
  expect(scenario).toBe(".splitbrain/mine-shrunk.failure.yaml");
  expect(readFileSync(join(cwd, "mine.yaml"), "utf8")).toBe(withModule);
});

it("shrink refuses a scenario that passes, and writes nothing", async () => {
  const cwd = folderWith({ "mine.js": moduleWith(""), "mine.yaml": withModule });
  const { code, stderr } = await splitbrain(["shrink", "mine.yaml"], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringContaining("cannot shrink mine.yaml with seed 1: it passes")]);
  expect(readdirSync(cwd).sort()).toEqual(["mine.js", "mine.yaml"]);
});

it("shrink quotes the paths in its commands, and refuses an explicit schedule", async () => {
  const scheduled = "version: 1\nprotocol: ./mine.js\nnodes: 1\nschedule: [{ crash: n1 }]\n";
  const cwd = folderWith({ "mine.js": third, "mine.yaml": withModule, "scheduled.yaml": scheduled });
  const { stdout } = await splitbrain(["shrink", "mine.yaml", "--time", "1ms", "--out", "my out"], { cwd });
  expect(stdout).toContain(`shrink ${QUOTE}my out/mine-shrunk.failure.yaml${QUOTE}`);
  const { code, stderr } = await splitbrain(["shrink", "scheduled.yaml"], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringContaining("it has an explicit `schedule`")]);
});
