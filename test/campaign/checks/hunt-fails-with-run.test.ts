/** A law over the registry: a hunt never passes what `run` fails. The nightly tries every protocol. */
import { expect, test } from "vitest";
import { protocols as registry } from "../../../protocols/index.ts";
import { dated, isNightly, slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folderWith } from "../../cli/hunting.ts";

const protocols = isNightly ? Object.keys(registry) : ["raft", "crdt-or-set"];

/** The exit codes of `run` and of a hunt of one run, which is made only if `run` fails. */
async function exitCodes(protocol: string, settings: object, huntFlags: readonly string[] = []) {
  const cwd = folderWith({ "s.yaml": JSON.stringify({ version: 2, protocol, ...settings }) });
  const { code: run } = await splitbrain(["run", "s.yaml", "--no-trace"], { cwd });
  if (run !== 1) return { run };

  const flags = ["--runs", "1", "--workers", "1", ...huntFlags];
  const { code: hunt } = await splitbrain(["hunt", "s.yaml", ...flags], { cwd });
  return { run, hunt };
}

/** Every run breaks this limit, and a hunt skips it under its own faults. */
const BROKEN_LIMIT = { expect: { "messages.sent": "> 1000000000" } };

test.each(protocols)("a hunt of %s fails on a limit that the scenario breaks as written", slow, async (protocol) => {
  expect(await exitCodes(protocol, BROKEN_LIMIT)).toEqual({ run: 1, hunt: 1 });
});

test("so does a hunt that varies the scenario", async () => {
  expect(await exitCodes("raft", BROKEN_LIMIT, ["--vary"])).toEqual({ run: 1, hunt: 1 });
});

/** Most mutants need a particular fault, so `run` catches only some under this one. */
const ISOLATED = {
  duration: "4s",
  workload: { rate: "50/s", keys: 2 },
  faults: [{ at: "1500ms", for: "1s", isolate: "random" }],
};

test("a hunt fails on the mutants that `run` catches", { ...slow, timeout: 600_000 }, async () => {
  let caught = 0;
  for (const protocol of isNightly ? protocols : ["chain"]) {
    const mutants = Object.keys(registry[protocol]!.mutants ?? {});
    if (mutants.length === 0) continue;

    // Each night takes the next one.
    const mutant = mutants[(dated(0) / 1000) % mutants.length];
    // The time limit cuts shrinking short. On a slow machine it may also leave the hunt unknown, which is no pass.
    const { run, hunt } = await exitCodes(protocol, { ...ISOLATED, options: { mutant } }, ["--time", "1s"]);
    if (run !== 1) continue;
    caught += 1;
    expect.soft([1, 3], `${protocol} with ${mutant}`).toContain(hunt);
  }
  expect(caught).toBeGreaterThan(0);
});
