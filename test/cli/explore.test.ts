import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { isNightly, slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "./cli.ts";
import { folderWith, moduleWith } from "./hunting.ts";
import { hasSignals } from "../platform.ts";

const flat = (text: string): string => text.replace(/\s+/g, " ");

describe("splitbrain explore", () => {
  it("writes a counterexample on which run and explain fail in the same way", async () => {
    const cwd = emptyFolder();
    const found = await splitbrain(["explore", "raft", "--mutant", "reply-before-persist", "--json"], { cwd });
    const { verdict, counterexample, files } = JSON.parse(found.stdout);
    expect([found.code, verdict]).toEqual([1, "fail"]);
    expect(existsSync(join(cwd, files.trace))).toBe(true);

    const again = await splitbrain(["run", files.scenario, "--json"], { cwd });
    expect(again.code).toBe(1);
    expect(JSON.parse(again.stdout).expectations).toMatchObject(counterexample.failures);

    const explained = await splitbrain(["explain", files.scenario], { cwd });
    expect(explained.code).toBe(1);
    expect(flat(explained.stdout)).toContain("terms never go back");
    expect(flat(explained.stdout)).toContain("a schedule of 5 steps, with 1 crash.");
  });

  it("runs the command that `new protocol` prints, and says what the pass covers", slow, async () => {
    const cwd = emptyFolder();
    const { stdout: steps } = await splitbrain(["new", "protocol", "mine"], { cwd });
    const [, module] = /^ {2}splitbrain explore (\S+)$/m.exec(steps)!;
    const { code, stdout } = await splitbrain(
      ["explore", module!, ...(isNightly ? [] : ["--operations=1", "--timeouts=1"])],
      {
        cwd,
      },
    );
    expect(code).toBe(0);
    for (const part of [
      "PASS",
      "checked linearizable",
      "not checked progress",
      "no step changed with ctx.now",
      "hash collision",
    ])
      expect(flat(stdout)).toContain(part);
    expect(readdirSync(cwd)).not.toContain(".splitbrain");
  });

  it.each([
    [["--time", "1ms"], "time limit of 1ms"],
    [["--memory", "32MiB"], "memory limit of 32 MiB"],
  ])("with %j stops as unknown, with the depth and what varies most", slow, async (limit, reason) => {
    const { code, stdout } = await splitbrain(["explore", "raft", "--timeouts", "9", ...limit], { cwd: emptyFolder() });
    expect(code).toBe(3);
    expect(flat(stdout)).toContain(reason);
    expect(stdout).toMatch(/No schedule of up to \d+ steps? has a violation\.\n\nWhat varies most/);
  });

  it("warns of an operation that never succeeded", async () => {
    const cwd = folderWith({
      "mine.js": `export default {
        name: "mine", model: "kv", promises: { linearizable: true }, boot: () => ({}), onMessage: {},
        onRequest: { read: (_, request, ctx) => ctx.reply(request, { type: "ok", value: null }), write() {} },
      };`,
    });
    const { code, stdout } = await splitbrain(["explore", "mine.js", "--operations", "1"], { cwd });
    expect([code, flat(stdout)]).toEqual([0, expect.stringContaining("warning: write never succeeded")]);
  });

  it.runIf(hasSignals)("on Ctrl-C reports how far it got, with exit code 130", slow, async () => {
    // Only the explorer asks for a state's key, so the signal comes during the search.
    const signalling = `explore: { stateKey: (state) => ((process.isSignalled ??= process.kill(process.pid, "SIGINT")), state) },
  invariants: [{ name: "true", summary: "", begin: () => null, onChange: () => undefined }],`;
    const cwd = folderWith({ "mine.js": moduleWith("", signalling) });
    const { code, stdout } = await splitbrain(["explore", "mine.js", "--operations", "30", "--json"], {
      cwd,
      isApart: true,
    });
    expect(code).toBe(130);
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: "unknown",
      interrupted: true,
      searches: [{ isComplete: false }],
    });
  });

  it("refuses an async node, a protocol that depends on clocks, and a bound that is no number", async () => {
    const cwd = emptyFolder();
    await splitbrain(["new", "node", "kv"], { cwd });
    const refusals = [
      [["kv.ts"], "is an async node, whose state cannot be copied"],
      [["chain"], "add --clocks stopped"],
      [["raft", "--crashes", "many"], "--crashes takes a whole number from 0 to 50"],
    ] as const;
    for (const [args, message] of refusals) {
      const { code, stderr } = await splitbrain(["explore", ...args], { cwd });
      expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
    }
  });
});
