import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { nodeFlags, program, splitbrain } from "./cli.ts";
import { hasLines, startHeld } from "./held.ts";
import { folderWith, huntJson, quick, sometimes, withoutTime } from "./hunting.ts";
import { isNightly, slow } from "../cases.ts";

const linesOf = (path: string): number => (existsSync(path) ? readFileSync(path, "utf8").split("\n").length - 1 : 0);

/** Starts a command and kills it, without a word of warning, when its journal matches. */
async function killWhen(args: readonly string[], cwd: string, journal: string, pattern: RegExp): Promise<void> {
  const held = await startHeld(args, cwd, journal, pattern);
  expect((await held.signal("SIGKILL")).code).toBeNull();
}

/** Runs a command where no file may be longer than so many KiB. */
function withSmallFiles(args: readonly string[], cwd: string, kib: number): { readonly status: number | null; readonly stdout: string; readonly stderr: string } {
  return spawnSync("bash", ["-c", `ulimit -f ${kib}; exec "$0" "$@"`, process.execPath, ...nodeFlags, program, ...args], { cwd, encoding: "utf8" });
}

/** Several hunts, one after the other. */
describe("a hunt that is killed", () => {
  it("reports in the end what an unbroken one reports", slow, async () => {
    const runs = isNightly ? 44 : 12;
    const args = ["hunt", "quick.yaml", "--runs", String(runs)];
    const whole = await huntJson(args.slice(1), folderWith({ "quick.yaml": quick }));
    const cwd = folderWith({ "quick.yaml": quick });
    const path = join(cwd, ".splitbrain/quick-seed1.hunt.jsonl");
    for (const lines of isNightly ? [5, 22, 38] : [6]) await killWhen([...args, "--resume"], cwd, path, hasLines(lines));
    const { code, result } = await huntJson([...args.slice(1), "--resume"], cwd);
    expect(withoutTime(result)).toEqual(withoutTime(whole.result));
    expect(code).toBe(0);
    const digests = (folder: string): string[] => [...readFileSync(join(folder, ".splitbrain/quick-seed1.hunt.jsonl"), "utf8").matchAll(/"digest":"((?:lean-)?[0-9a-f]+)"/g)].map(([, digest]) => digest as string);
    expect(new Set(digests(cwd)).size).toBe(runs);
  });

  it("while it makes a failure smaller, makes it smaller when it is carried on, and runs nothing again",
    slow, async () => {
    const args = ["hunt", "mine.yaml", "--runs", "20"];
    const whole = await huntJson(args.slice(1), folderWith(sometimes));
    const cwd = folderWith(sometimes);
    const path = join(cwd, ".splitbrain/mine-seed1.hunt.jsonl");
    await killWhen(args, cwd, path, /"end":true/);
    const before = linesOf(path);
    const { code, result } = await huntJson([...args.slice(1), "--resume"], cwd);
    expect(withoutTime(result)).toEqual(withoutTime(whole.result));
    expect([code, linesOf(path) - before]).toEqual([1, 1]);
  });
});

describe.runIf(process.platform !== "win32")("a disk without room", () => {
  it("for what a failure leaves is told, nothing half is left, and --resume reports it again", slow, async () => {
    // With one worker no further run is written into the journal while the failure is made smaller.
    const args = ["hunt", "mine.yaml", "--runs", "20", "--workers", "1"];
    const roomy = folderWith(sometimes);
    await splitbrain(args, { cwd: roomy });
    const largest = (ending: string): number => Math.max(...readdirSync(join(roomy, ".splitbrain")).filter((name) => name.endsWith(ending)).map((name) => statSync(join(roomy, ".splitbrain", name)).size));
    // The journal has room, and the trace has none.
    const [journal, trace] = [largest(".hunt.jsonl"), largest(".trace")];
    expect(trace - journal).toBeGreaterThan(2048);
    const cwd = folderWith(sometimes);
    const { status, stdout, stderr } = withSmallFiles(args, cwd, Math.floor((journal + trace) / 2048));
    expect([status, stdout]).toEqual([2, ""]);
    expect(stderr).toMatch(/^((progress:|found:|wrote) .*\n)*error: cannot write the trace \.splitbrain\/mine-seed\d+\.failure\.trace: the file would be too large\n/);
    expect(readdirSync(join(cwd, ".splitbrain")).filter((name) => /\.(trace|part)$/.test(name))).toEqual([]);
    const { code, result } = await huntJson([...args.slice(1), "--resume"], cwd);
    expect([code, result.failures.map(({ reproduced }) => reproduced)]).toEqual([1, [true]]);
  });

  it("ends a sweep with a message and exit code 2, and --resume goes on where it was", slow, async () => {
    const cwd = folderWith({ "quick.yaml": quick });
    const { status, stdout, stderr } = withSmallFiles(["sweep", "quick.yaml", "--runs", "100", "--workers", "1"], cwd, 8);
    expect([status, stdout]).toEqual([2, ""]);
    expect(stderr).toMatch(/cannot write the journal \.splitbrain\/quick-seed1\.sweep\.jsonl: file too large\n {2}Earlier runs are saved in it\. Free some disk space, then continue with --resume\.\n$/);
    const journal = join(cwd, ".splitbrain/quick-seed1.sweep.jsonl");
    const [size, lines] = [statSync(journal).size, linesOf(journal)];
    expect([size <= 8 * 1024, lines > 3]).toEqual([true, true]);
    const resumed = await splitbrain(["sweep", "quick.yaml", "--runs", "12", "--resume", "--quiet"], { cwd });
    expect(resumed.stdout).toMatch(/^sweep: verdict=pass cells=1 runs=12 failed-runs=0 /);
    // Only what was not in it yet: the header, a line a run, and the end.
    expect(linesOf(journal)).toBe(14);
    rmSync(journal);
    expect((await splitbrain(["sweep", "quick.yaml", "--runs", "12", "--quiet"], { cwd })).stdout).toBe(resumed.stdout);
  });
});
