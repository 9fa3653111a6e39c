import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { lostAppend } from "../check/lost-append.ts";
import { ROOT } from "../house/source.ts";
import { splitbrain } from "./cli.ts";

const folder = mkdtempSync(join(tmpdir(), "splitbrain-verify-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test("check --verify says that a refutation was tried out, and tells it by operations of which none can be left out", async () => {
  writeFileSync(join(folder, "lost.txt"), lostAppend);
  const { code, stdout } = await splitbrain(["check", join(folder, "lost.txt"), "--verify", "--json"], { cwd: ROOT });
  const { verification, explanation } = JSON.parse(stdout) as { verification: object; explanation: { minimal: boolean; operations: { f: string }[] } };
  expect(code).toBe(1);
  expect(verification).toEqual({ outcome: "verified", why: "no order of these 4 operations is valid" });
  expect(explanation.minimal).toBe(true);
  expect(explanation.operations.map(({ f }) => f)).toEqual(["append", "append", "append", "get"]);
});

/** Two that each miss the append of the other. */
const skew = [
  '{"process":0,"client":"c1","type":"invoke","f":"txn","value":[["append","x",1],["r","y",null]],"time":1}',
  '{"process":1,"client":"c2","type":"invoke","f":"txn","value":[["append","y",1],["r","x",null]],"time":2}',
  '{"process":0,"client":"c1","type":"ok","f":"txn","value":[["append","x",1],["r","y",[]]],"time":3}',
  '{"process":1,"client":"c2","type":"ok","f":"txn","value":[["append","y",1],["r","x",[]]],"time":4}',
].join("\n");

test("check --verify replays transactions: the circle of a fail, told by a line a step, and the order of a pass", async () => {
  writeFileSync(join(folder, "skew.jsonl"), skew);
  const check = async (...args: string[]) => splitbrain(["check", join(folder, "skew.jsonl"), "--model", "list-append", "--verify", ...args], { cwd: ROOT });
  const failed = await check();
  expect(failed.code).toBe(1);
  expect(failed.stdout).toContain("2 transactions\n  G2-item (write skew); each step must precede the next:\n    T0 → T1  rw  T0 read [] from y and missed T1's append of 1\n    T1 → T0  rw  T1 read [] from x and missed T0's append of 1\n");
  expect(failed.stdout).toContain("verified: the history contains every edge of the cycle");
  const passed = await check("--consistency", "snapshotIsolation");
  expect(passed.stdout).toContain("verified: the witness's commit order satisfies snapshotIsolation");
  const { explanation } = JSON.parse((await check("--json")).stdout) as { explanation: { anomalies: string[]; cycle: { kind: string }[] } };
  expect(explanation.anomalies).toEqual(["G2-item"]);
  expect(explanation.cycle.map(({ kind }) => kind)).toEqual(["rw", "rw"]);
});

const lines = (...events: readonly object[]): string => events.map((event) => JSON.stringify({ key: "x", ...event })).join("\n");

test("check --verify replays session guarantees, causal levels without one order for all, and banks", async () => {
  const at = (process: number, f: string, value: number, time: number): object[] => [
    { process, client: `c${process}`, type: "invoke", f, value: f === "read" ? null : value, time },
    { process, client: `c${process}`, type: "ok", f, value, time: time + 5 },
  ];
  writeFileSync(join(folder, "each.jsonl"), lines(...at(1, "write", 1, 10), ...at(2, "write", 2, 20), ...at(1, "read", 2, 30), ...at(2, "read", 1, 40)));
  const check = async (file: string, ...args: string[]) => splitbrain(["check", join(folder, file), "--verify", "--no-lattice", ...args], { cwd: ROOT });
  expect((await check("each.jsonl", "--consistency", "causal")).stdout).toContain("verified: the witness order of 4 operations explains every read from its\n    causal past");
  expect((await check("each.jsonl", "--consistency", "writesFollowReads")).stdout).toContain("verified: each session has a write order that satisfies the guarantee");
  const stale = await check("each.jsonl", "--consistency", "readYourWrites(realTime)");
  expect(stale.code).toBe(1);
  expect(stale.stdout).toContain("verified: these 3 operations violate the guarantee whichever writes they\n    observed");
  const circle = await check("each.jsonl", "--consistency", "causalConvergence");
  expect(circle.stdout).toContain("    c1 write x 1 → c2 write x 2  ww  c1 read 2 from x after 1 had been written\n");
  const balances = (process: number, a: number, time: number): object[] => [{ process, client: `c${process}`, type: "invoke", f: "read", value: null, time }, { process, client: `c${process}`, type: "ok", f: "read", value: { a, b: 5 }, time: time + 1 }];
  writeFileSync(join(folder, "bank.jsonl"), lines(...balances(1, 5, 10), ...balances(2, 4, 20)));
  expect((await check("bank.jsonl", "--model", "bank")).stdout).toContain("verified: operation 1 returned 9 in 2 accounts instead of 10 in 2 accounts");
});
