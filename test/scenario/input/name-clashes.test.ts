/** A name means one thing. An old spelling in a module is refused, and one in a stored file is migrated. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run } from "../../../sim/index.ts";
import { checkParts } from "../../../sim/scenario/protocol/protocol-parts.ts";
import { withoutPrefixes } from "../../../sim/scenario/versions/prefixed-names.ts";

const paxos: any = protocols["multi-paxos"];
const store: any = protocols["quorum-store"];

const errorsOf = (protocol: object): string[] => checkParts(protocol).mistakes.map(({ message }) => message);

test.each([
  ["a field", { sb_timing: () => ({ ready: 0 }) }, "timing"],
  ["a hook of `live`", { live: { sb_members: () => [] } }, "members"],
  ["a rule", { rules: { ...store.rules, sb_levelOf: () => "ONE" } }, "levelOf"],
  ["an option that hunts vary", { swarm: { options: { sb_PW: ["1"] } } }, "PW"],
  ["an option that a handler reads", { onStart: (_: unknown, ctx: any) => void ctx.options.sb_PR }, "PR"],
])("%s with the prefix is an error that gives the new name", (_, changes, name) => {
  expect(errorsOf({ ...store, ...changes })).toEqual([`\`sb_${name}\` has been renamed to \`${name}\``]);
});

test("a variant may replace the handler of a message that keeps the prefix", () => {
  expect(store.onMessage).toHaveProperty("sb_Probe");
  expect(errorsOf({ ...store, onMessage: { ...store.onMessage, sb_Probe: () => {} } })).toEqual([]);
});

test("no bundled protocol has a prefixed option, rule or metric", () => {
  for (const { options, rules, metrics } of Object.values(protocols)) {
    const names = Object.keys({ ...options, ...rules, ...metrics });
    expect(names.filter((name) => name.startsWith("sb_"))).toEqual([]);
  }
});

test("`bundledExecute` is an error, but a variable of that name is not", () => {
  const bundledExecute = paxos.rules.execute;
  const execute = (...given: unknown[]) => bundledExecute(...given);

  expect(errorsOf({ ...paxos, rules: { ...paxos.rules, execute } })).toEqual([]);
  expect(errorsOf({ ...paxos, rules: { ...paxos.rules, execute, bundledExecute } })).toEqual([
    "`bundledExecute` has no effect, because `execute` in a variant always replaces that of multi-paxos",
  ]);
});

test("a variant may declare an option again, but only with its type", () => {
  const withOption = (maxCommands: object) => ({ ...paxos, options: { ...paxos.options, maxCommands } });

  expect(errorsOf(withOption({ ...paxos.options.maxCommands, default: 3 }))).toEqual([]);
  expect(errorsOf(withOption({ type: "boolean", default: false }))).toEqual([
    "`maxCommands` is an option of multi-paxos with the type integer, but is declared as boolean",
  ]);
});

test("a field that `live` does not have is reported", () => {
  const { warnings } = checkParts({ ...store, live: { ...store.live, story: {} } });
  expect(warnings).toEqual(["the protocol's `live` has an unknown field `story`, which is ignored"]);
});

test.each(["copies", "tcp", "timing", "conflicts", "effects", "live"])("a wrong value of `%s` is an error", (field) => {
  expect(errorsOf({ ...store, [field]: 7 })).toEqual([`the protocol's \`${field}\` is invalid`]);
});

test("a stored scenario with the prefix is the same run as one without", () => {
  const text = (prefix: string) => `version: 1
protocol: two-phase-commit
duration: 2s
options: { ${prefix}voteTimeout: 1ms }
expect: { ${prefix}voteTimeouts.count: "> 0" }
`;
  const stored = run(text("sb_"));

  expect(stored.verdict).toBe("pass");
  expect(stored.digest).toBe(run(text("")).digest);
});

test("the migration leaves recorded names and users' words alone", () => {
  const text = "timer sb_repair, message sb_Probe, usb_fanout, sb_replacement";
  expect(withoutPrefixes(text)).toBe(text);
  expect(withoutPrefixes(JSON.stringify("options:\nsb_PW: 2"))).toBe(JSON.stringify("options:\nPW: 2"));
});
