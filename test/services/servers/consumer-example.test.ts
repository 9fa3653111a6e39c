// @module-tag programs
// @module-tag extended
/** The example of programs/consumers.md, with NATS's default timeouts. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findIn, pathFolders } from "../../../sim/guests/programs/search-path.ts";
import { exampleFiles } from "../../../sim/scaffold/example.node.ts";
import { dated, slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { ROOT } from "../../house/source.ts";
import { installPackages, serverTest } from "./support.ts";

const skip = !process.env["SPLITBRAIN_REQUIRE_PROGRAMS"] && findIn(["nats-server"], pathFolders()) === undefined;

async function example() {
  const cwd = emptyFolder();
  expect((await splitbrain(["new", "example", "consumer"], { cwd })).stdout).toContain("services.ledger.env.FIXED=1");
  installPackages(join(cwd, "consumer"));
  return (command: string, ...flags: string[]) => splitbrain([command, "consumer/scenario.yaml", ...flags], { cwd });
}

const withEnv = (name: string) => ["--set", `services.ledger.env.${name}=1`];

test("the guide quotes the example's test", () => {
  const { text } = exampleFiles("consumer").find(({ name }) => name.endsWith("test.js"))!;
  expect(readFileSync(join(ROOT, "scenarios/manual/programs/consumers.md"), "utf8")).toContain(text);
});

serverTest(
  "a kill at the acknowledgement records a payment twice, and once with the fix",
  async () => {
    const call = await example();
    const kill = ["--set", "faults=[{ when: sending(NATS PUB $JS.ACK), for: 200ms, kill: emitter }]"];
    const flags = [...kill, "--set", "workload.until=1s", "--set", "duration=40s"];
    const broken = await call("run", ...flags);
    expect(broken).toMatchObject({ code: 1, stdout: expect.stringMatching(/is\s+recorded\s+2\s+times/) });
    expect(broken.stdout).toContain("Duplicate work");
    expect(await call("run", ...flags, ...withEnv("FIXED"))).toMatchObject({ code: 0 });
  },
  { skip, timeout: 300_000 },
);

serverTest(
  "the guide's three hunts end as it says",
  async () => {
    const call = await example();
    expect((await call("hunt", "--runs", "60")).stdout).toMatch(/recorded\s+[2-9]\s+times/);
    expect((await call("hunt", "--runs", "60", ...withEnv("ACK_FIRST"))).stdout).toMatch(/recorded\s+0\s+times/);
    const fixed = await call("hunt", "--runs", "40", "--seed", `${dated(1)}`, "--long-faults", ...withEnv("FIXED"));
    expect(fixed.code, fixed.stdout).toBe(0);
  },
  { ...slow, ...(skip && { skip }), timeout: 900_000 },
);
