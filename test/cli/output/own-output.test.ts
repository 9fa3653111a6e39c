/** What a command prints survives a protocol's own output, and an interruption of the whole process group. */
import { spawn } from "node:child_process";
import { existsSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { emptyFolder, nodeFlags, outcomeOf, plainEnvironment, program, splitbrain } from "../cli.ts";
import { slow, slowCases } from "../../cases.ts";

function folder(more = ""): string {
  const cwd = emptyFolder();
  writeFileSync(
    join(cwd, "p.mjs"),
    `console.log("loading");
     export default { name: "p", boot: () => (console.log("hello"), { count: 0 }), onMessage: {}, onRequest: {},
       onStart: (_, ctx) => ctx.setTimer("tick", 1e6), onTimer: { tick: (state) => void (state.count += 1) },
       invariants: [{ name: "zero", summary: "", begin: () => null,
         onChange: (_, node, view) => (view.shown(node).count > 0 ? { message: "ticked", nodes: [node] } : undefined) }] };`,
  );
  writeFileSync(join(cwd, "s.yaml"), `{ version: 1, protocol: ./p.mjs, nodes: 1, duration: 1s${more} }`);
  return cwd;
}

test.each(["run", "explore", "explain", "hunt"])(
  "%s --json prints one document although the protocol logs",
  slow,
  async (command) => {
    const { stdout, stderr } = await splitbrain([command, "s.yaml", "--json"], { cwd: folder() });
    expect(JSON.parse(stdout)).toMatchObject({ version: 1 });
    expect(stderr).toContain("hello");
  },
);

test("a misspelt timer or message in a schedule is an input error", async () => {
  const cwd = folder(", schedule: [{ timer: tik, node: n1 }, { deliver: Ping, from: n1, to: n1 }]");
  const { code, stderr } = await splitbrain(["run", "s.yaml"], { cwd });
  expect(code).toBe(2);
  expect(stderr).toMatch(/no timer `tik`, did you mean `tick`[^]*no message `Ping`/);
});

test.each(["dlq", "dead letter"])("describe %s leads to the work queue", async (name) => {
  expect((await splitbrain(["describe", name], { cwd: emptyFolder() })).stderr).toContain("work-queue (protocol)");
});

test.each(["SIGINT", ...slowCases("SIGTERM")] as const)(
  "%s to the process group, which ends esbuild, leaves a hunt its failure",
  slow,
  async (signal) => {
    const [cwd, marker] = [folder(), join(emptyFolder(), "held")];
    const hold = { journal: join(cwd, ".splitbrain/s-seed1.hunt.jsonl"), pattern: '"end":true', marker };
    const preload = new URL("../hold-at-journal.mjs", import.meta.url).href;
    const child = spawn(
      process.execPath,
      [...nodeFlags, "--import", preload, program, "hunt", "s.yaml", "--workers", "1"],
      {
        cwd,
        detached: true,
        env: plainEnvironment({ SPLITBRAIN_TEST_HOLD: JSON.stringify(hold) }),
      },
    );
    onTestFinished(() => void child.kill("SIGKILL"));
    const outcome = outcomeOf(child);
    while (!existsSync(marker) && child.exitCode === null) await sleep(10);
    process.kill(-(child.pid as number), signal);
    rmdirSync(marker);
    const { stdout, stderr } = await outcome;
    expect(stdout, stderr).toMatch(/✗ zero[^]*s-seed1\.failure\.yaml/);
  },
);
