// @module-tag extended
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterEach, beforeEach, describe, expect, expectTypeOf, test, vi } from "vitest";
import { defineInvariant, explore, protocols, run } from "../../sim/index.ts";
import type { AbdShown, CrdtShown, Invariant, KafkaShown, RaftShown, Readable } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { read, ROOT } from "../house/source.ts";
import { testedProtocols } from "../registry.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => undefined));
afterEach(() => void vi.restoreAllMocks());

const small = (protocol: unknown): any => ({
  version: 1,
  protocol,
  duration: "1s",
  workload: { rate: "20/s" },
  expect: { invariants: true },
});
const tiny = { ...small("raft"), nodes: 1, explore: { operations: 1, timeouts: 1 } };
const checked = (protocol: string, holds: (node: any, context: any) => boolean, more = {}) =>
  run({ ...small(protocol), ...more }, { invariants: [defineInvariant("mine", holds)] });
const onChange = (check: NonNullable<Invariant["onChange"]>, name = "mine"): Invariant => ({
  name,
  summary: "",
  begin: () => ({}),
  onChange: check,
});

/** Copies a value by reading it only in the ways that its JSON suggests. */
function readLike(json: any, value: any): unknown {
  if (typeof json !== "object" || json === null) return JSON.parse(JSON.stringify(value) ?? "null");
  if (!Array.isArray(json)) {
    const keys = Object.keys(value).filter((key) => key in value && value[key] !== undefined);
    return Object.fromEntries(keys.map((key) => [key, readLike(json[key], value[key])]));
  }
  const items = [...value];
  if (value.length !== json.length || !value.every((item: unknown, at: number) => item === items[at])) return "differs";
  return json.map((item, at) => readLike(item, value[at]));
}

test.each(testedProtocols)("every shown field of %s reads as its JSON suggests", (name) => {
  const keeping = (states: Map<string, unknown>, as: string) =>
    onChange((_, node, view) => void states.set(node, view.shown(node)), as);
  const originals = new Map<string, unknown>();
  const seen = new Map<string, unknown>();
  const protocol = { ...protocols[name]!, invariants: [keeping(originals, "the protocol's")] };
  run(small(name), { protocols: { [name]: protocol }, invariants: [keeping(seen, "the user's")] });
  expect(originals.size).toBeGreaterThan(0);
  for (const [node, state] of originals) {
    const json = JSON.parse(JSON.stringify(state));
    expect(readLike(json, seen.get(node))).toEqual(json);
  }
});

test("every protocol has its types, and the manual names them", () => {
  const families = Object.keys(protocols).map((name) => name.replace(/(?<=^crdt)-.*|-kv$|-/g, ""));
  const pages = readdirSync(join(ROOT, "protocols"), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".md"))
    .map((file) => `protocols/${file}`);
  const manual = ["scenarios/manual/protocols/invariants.md", ...pages].map(read).join();
  const missingIn = (text: string, suffix: string) =>
    families.filter((name) => !text.toLowerCase().includes(name + suffix));

  expect(missingIn(read("protocols/types.ts"), "shown")).toEqual([]);
  expect(missingIn(read("protocols/types.ts"), "rules")).toEqual([]);
  expect(missingIn(manual, "shown")).toEqual([]);
  expectTypeOf<Readable<RaftShown>["log"][0]["term"]>().toEqualTypeOf<number>();
  expectTypeOf<Readable<CrdtShown>["values"]["size"]>().toEqualTypeOf<number>();
  expectTypeOf<KafkaShown["metadata/term"]>().toEqualTypeOf<number | undefined>();
  expectTypeOf<AbdShown>().not.toBeAny();
});

const valuesOf = Object.values<any>;
const rowsOf = (map: object) => Object.values(map).map((value) => ({ value }));

test.each<[string, (node: any, context: any) => boolean, string]>([
  ["crdt-pn-counter", ({ values }) => !valuesOf(values).some((one) => one.value < 0), "`values[…].value`"],
  ["lww-register", ({ registers }) => !registers.has("key1"), "`registers.key1`, which never existed"],
  ["raft", (_, { all }) => all.n1?.role !== "leader", "reads `all.n1`"],
  ["raft", (_, { up, node }) => up[node]?.role !== "leader", "reads `up[…]`"],
  ["raft", ({ term }, { previous }) => !(previous?.term < term), "`previous` from its second argument"],
  ["raft", ({ log }) => log[log.length] === undefined, "reads `log[…]`, which was always undefined"],
  ["lww-register", ({ registers }) => registers.k1 !== 0 && registers.key1 === undefined, "`registers.key1`"],
  [
    "lww-register",
    ({ registers }) => Object.values<any>(registers).every((one) => !(one > 0)),
    "`registers[…]` as a number",
  ],
  ["crdt-pn-counter", ({ values }) => (values.k1?.value ?? 0) >= 0, "`values.k1.value`"],
  ["abd", ({ registers }) => !Object.values<any>(registers).some((one) => one.stamp > 2), ".stamp` as a number"],
  ["crdt-pn-counter", ({ values }) => !Object.values<any>(values).some((one) => one.value < 0), "`values[…].value`"],
  ["crdt-pn-counter", ({ values }) => !values.some(({ value }: any) => value < 0), "`values[…].value`"],
])("a mistake is named, and the verdict stays: %s %s", (protocol, holds, warning) => {
  expect(checked(protocol, holds)).toMatchObject({ verdict: "pass", warnings: [expect.stringContaining(warning)] });
});

test.each<[string, (node: any, context: any) => boolean, string]>([
  ["two-phase-commit", (node) => !valuesOf(node.transactions).some((one) => one.state), "`transactions[…].state`"],
  ["raft", ({ log }) => !(log.size > 0), "`length` is for lists"],
  [
    "raft",
    ({ log }) => log.every((entry: any) => entry.trem !== 1),
    "`log[…].trem`, which was always undefined (the keys there include `term`, `command`)",
  ],
  ["abd", ({ registers }) => Object.values<any>(registers).every((one) => !one.val), "`registers[…].val`"],
  ["crdt-pn-counter", ({ values }) => !Object.keys(values).some((key) => values[key].sum < 0), "`values[…].sum`"],
  [
    "two-phase-commit",
    (node) => {
      for (const [, one] of Object.entries<any>(node.transactions)) if (one.state === "committed") return false;
      return true;
    },
    "`transactions[…].state`",
  ],
])("a field that no state has is named, and the verdict is unknown: %s %s", (protocol, holds, field) => {
  const { verdict, expectations } = checked(protocol, holds);
  expect([verdict, expectations[0]!.detail]).toEqual(["unknown", expect.stringContaining(field)]);
});

test.each<[string, (node: any, context: any) => boolean]>([
  ["raft", ({ log }) => log.every((entry: any, at: number) => (log[at - 1]?.term ?? 0) <= entry.term)],
  ["raft", ({ log, matchIndex }) => [1, 2, 3].every((id) => (matchIndex?.[`n${id}`] ?? 0) <= log.length)],
  ["work-queue", ({ jobs, settled }) => Object.keys(jobs).every((id) => settled[id] === undefined)],
  ["raft", (node, { all }) => node.votes.every((one: string) => one.length > 0) && all.every((one: any) => one.role)],
  ["crdt-pn-counter", ({ values }) => rowsOf(values).every((one) => Number.isInteger(one.value)) && !("sum" in values)],
  ["lww-register", ({ registers }) => !registers.has("k1") || registers.size > 0],
  ["raft", (_, { all }) => (all[2]?.term ?? 0) >= 0 && JSON.stringify(all) !== ""],
  ["raft", ({ votes }) => ("votes: " + votes).endsWith(votes.join())],
])("a sound invariant passes plainly: %s %s", (protocol, holds) => {
  const { verdict, warnings } = checked(protocol, holds);
  expect([verdict, warnings]).toEqual(["pass", undefined]);
  expect("value" in Number.prototype).toBe(false);
});

test("a violation shows the entry that decided it", () => {
  const keys = { count: 9, distribution: "sequential" };
  const more = { workload: { keys, clients: 1, rate: "30/s", target: "sticky", operations: { write: 1 } } };
  const messageOf = (protocol: string, holds: (node: any) => boolean) =>
    checked(protocol, holds, more).violations[0]?.message;
  expect(
    messageOf("lww-register", ({ registers }) => registers.every((_: unknown, key: string) => key < "k9")),
  ).toMatch(/has registers \{"k9":\{"value":9,.*,…} \(was \{…}\)$/);
  expect(messageOf("raft", ({ log }) => log.every((_: unknown, at: number) => at < 6))).toMatch(
    /has log of length 7 \(was of length 6\), entry 7 \(log\[6]\) \{"term":1,"command":\{"f":"write"/,
  );
  expect(messageOf("raft", ({ log }) => log[2].term > 0)).toMatch(
    /threw TypeError.*log of length 0, entry 3 \(log\[2]\) undefined$/,
  );
});

test("indexing works with twins, in a protocol's own list, and in the explorer's memory", () => {
  const remembering = onChange((memory, node, view) => {
    const had = memory.log?.[0];
    memory.log = view.shown(node).log;
    return had && { message: "it had an entry", nodes: [node] };
  });
  const invariants = [remembering];
  expect(explore(tiny, { invariants }).verdict).toBe("fail");
  const { violations } = run({ ...small("raft"), faults: [{ at: "0s", twin: "n3" }], invariants });
  expect(violations.map(({ message }) => message)).toContain("it had an entry");
  const own = defineInvariant<RaftShown>("empty", ({ log }) => log[0] === undefined);
  expect(run(small({ ...protocols["raft"], invariants: [own] })).verdict).toBe("fail");
  const doubtful = defineInvariant<RaftShown>("beyond", ({ log }) => log[log.length] === undefined);
  expect(explore(tiny, { invariants: [doubtful] }).warnings).toContainEqual(expect.stringContaining("`log[…]`"));
});

const lastTermOf = (log: any): number => log.at(-1)?.term ?? 0;
const NO_TERM = 0;

/** Each says that a log has no entry with a term, which Raft's first leader disproves. */
const EMPTY_LOG_CLAIMS: [string, (node: any) => boolean][] = [
  ["directly", ({ log }) => log.at(-1) === undefined],
  ["in a helper", ({ log }) => lastTermOf(log) === NO_TERM],
  ["beside a computed position", ({ log }) => log.at(log.length - 1) === log.last() && log.at(-1) === undefined],
  ["as a computed position", ({ log }) => log.at(-log.length) === undefined],
  // A deep comparison makes the recheck try the log without its proxy.
  ["after a deep comparison", ({ log }) => isDeepStrictEqual(log, NO_TERM) || log.at(-1) === undefined],
];

const inFullForm = (holds: (node: any) => boolean): Invariant =>
  onChange((_, node, view) => (holds(view.shown(node)) ? undefined : { message: "it does not hold", nodes: [node] }));

describe.each([
  ["a predicate", (holds: (node: any) => boolean) => defineInvariant("mine", holds)],
  ["the full form", inFullForm],
])("%s", (_, invariantOf) => {
  /** When it is added to Raft, and when it is in the protocol's definition. */
  function verdictsOf(check: typeof run | typeof explore, scenario: object, holds: (node: any) => boolean): string[] {
    const invariants = [invariantOf(holds)];
    const variant = { ...protocols["raft"], name: "mine", invariants };
    return [check(scenario as any, { invariants }).verdict, check({ ...scenario, protocol: variant } as any).verdict];
  }

  test.each(EMPTY_LOG_CLAIMS)("finds a log's last entry with a negative position %s", slow, (_, holds) => {
    expect(verdictsOf(run, small("raft"), holds)).toEqual(["fail", "fail"]);
    expect(verdictsOf(explore, tiny, holds)).toEqual(["fail", "fail"]);
  });

  test("gets what an array gives for each position, also beyond the log's start", () => {
    const positions = [-1000, -3, -2, -1, 0, 1];
    const readsLikeArray = ({ log }: any): boolean => {
      const entries = [...log];
      const sliceAgrees = (from: number, to?: number) => log.slice(from, to).length === entries.slice(from, to).length;
      const agreesAt = (at: number) => log.at(at) === entries.at(at) && sliceAgrees(at) && sliceAgrees(0, at);
      return log[-1] === undefined && positions.every(agreesAt);
    };
    expect(verdictsOf(run, small("raft"), readsLikeArray)).toEqual(["pass", "pass"]);
  });
});

test("a handler's `at(-1)` is undefined, also after an invariant has thrown", () => {
  const raft: any = protocols["raft"];
  const found = new Set<unknown>();
  function AppendEntries(state: any, ...others: unknown[]): void {
    raft.onMessage.AppendEntries(state, ...others);
    if (state.log.length > 0) found.add(state.log.at(-1));
  }
  const variant = { ...raft, name: "mine", onMessage: { ...raft.onMessage, AppendEntries } };
  const throwing = defineInvariant("throws", ({ log }) => log[99].term > 0);

  expect(run(small(variant), { invariants: [throwing] }).verdict).toBe("fail");
  run(small(variant));
  expect([...found]).toEqual([undefined]);
});

test.each(["raft", "primary-backup", "replica-set", "multi-paxos", "viewstamped", "chain", "hotstuff"])(
  "the invariants of %s hold as a user's copies, for which a position of -1 is the last entry",
  (name) => {
    const base = protocols[name]!;
    const invariants = base.invariants!.map((invariant) => ({ ...invariant }));
    const faults = [{ at: "1500ms", for: "1s", crash: "random" }];
    expect(run({ ...small({ ...base, name: "mine", invariants }), duration: "4s", faults }).verdict).toBe("pass");
  },
);

test("the entries that a predicate hands to a helper can be cloned after the run", () => {
  const kept: unknown[] = [];
  const keep = (entry: unknown) => void kept.push(entry);
  const invariant = defineInvariant<RaftShown>("kept", ({ log }) => keep(log.last()) === undefined);
  run("version: 1\nprotocol: raft\nduration: 500ms", { invariants: [invariant] });
  expect(structuredClone(kept).at(-1)).toMatchObject({ term: 1 });
});

test("an empty list of invariants adds none", () => {
  expect(run("version: 1\nprotocol: raft\nduration: 500ms", { invariants: [] }).verdict).toBe("pass");
});

test("a helper on plain states fits a predicate's states", () => {
  const longer = (a: RaftShown, b: RaftShown): RaftShown => (a.log.length >= b.log.length ? a : b);
  const invariant = defineInvariant<RaftShown>("longest", (node, { all }) => {
    const longest = all.filter(({ log }) => log[0]?.term !== -1).reduce(longer, node);
    return all.includes(longest) && all.reduce(longer).log.length === longest.log.length;
  });
  expect(run("version: 1\nprotocol: raft\nduration: 500ms", { invariants: [invariant] }).verdict).toBe("pass");
});
