/** `hunt --verbose` says where the time goes. */
import { expect, test } from "vitest";
import { splitbrain } from "../cli.ts";
import { folderWith } from "../hunting.ts";

const MODULE = `import { defineInvariant, defineSystem, protocols } from "splitbrain";
export default defineSystem({
  name: "store", model: "kv", parts: { config: protocols.raft }, boot: () => ({}), onMessage: {},
  onRequest: { read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: null }) },
  invariants: [defineInvariant("always", () => true, { mayNeverFail: true })],
});`;

const SCENARIO = `{ version: 2, protocol: ./store.js, duration: 2s, workload: { operations: { read: 1 } },
  faults: [{ random: {} }], expect: { linearizable: true } }`;

test("it lists each invariant, checker and part, and the shares add up", async () => {
  const cwd = folderWith({ "store.js": MODULE, "s.yaml": SCENARIO });
  const { stdout, stderr } = await splitbrain(["hunt", "s.yaml", "--runs=1", "--verbose"], { cwd });
  const section = stdout.split("\n\n").find((text) => text.startsWith("Time in the first 1 run"));
  expect(section, stdout + stderr).toBeDefined();

  const rows = [...section!.matchAll(/^ +([\d.]+)% +(.*)$/gm)];
  const expected = ["invariant always", "checker linearizable", "part config", "the protocol's handlers"];
  expect(rows.map(([, , label]) => label)).toEqual(expect.arrayContaining(expected));
  expect(rows.reduce((total, [, share]) => total + Number(share), 0)).toBeCloseTo(100, -0.5);
});
