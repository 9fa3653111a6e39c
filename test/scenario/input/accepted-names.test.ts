// @module-tag extended
/** The loader, the JSON Schema, the types and `describe` accept the same names, for every protocol. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import { protocolEntry } from "../../../sim/reference/protocol-entry.ts";
import { scenarioTypes } from "../../../sim/reference/scenario-types.ts";
import { load } from "../../../sim/scenario/load.ts";
import { slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { read, ROOT } from "../../house/source.ts";
import { bundled } from "../bundled.ts";
import { isValid } from "./schema.ts";

const loaded = (scenario: object, registry = protocols) =>
  load({ text: JSON.stringify(scenario), file: "-", protocols: registry });
const withOptions = (protocol: string, options: object) => ({ version: 2, protocol, options });
const entries = Object.values(protocols).map((protocol) => protocolEntry(protocol));
type Entry = (typeof entries)[number];

/** Kafka's properties have their own values, which test/scenario/configuration/properties.test.ts covers. */
function spellingsOf({ name, options, aliases, accepted = [] }: Entry) {
  const valueOf = (option: string) => {
    const { default: usual, type = "" } = options.find((one) => one.name === option) ?? {};
    const guess = { boolean: true, integer: 3, duration: "1s" }[/^\w*/.exec(type)![0]];
    return usual ?? guess ?? /`(\w+)`/.exec(type)?.[1];
  };
  const pairs = protocols[name]!.properties ? [] : accepted.map((alias) => [alias, aliases[alias]!]);
  const defaults = options.filter((one) => one.default !== undefined && !one.name.includes("."));
  return {
    equal: pairs.map((pair) => pair.map((one) => withOptions(name, { [one]: valueOf(pair[1]!) }))),
    usual: withOptions(name, Object.fromEntries(defaults.map((one) => [one.name, one.default]))),
    refused: Object.keys(aliases).flatMap((alias) =>
      accepted.includes(alias) ? [] : withOptions(name, { [alias]: valueOf(aliases[alias]!) ?? 1 }),
    ),
  };
}

test.each(entries)("$name takes each alias as its option, and no counterpart", (entry) => {
  const { equal, usual, refused } = spellingsOf(entry);
  const { preset, properties, synonyms = [] } = protocols[entry.name]!;
  for (const [one, other] of equal) expect(loaded(one!).world.options).toEqual(loaded(other!).world.options);
  for (const scenario of [usual, ...equal.flat()]) expect(isValid(scenario), JSON.stringify(isValid.errors)).toBe(true);
  // These take any setting of the real system, with a warning if it has no effect.
  if (preset ?? properties) return;
  expect(entry.accepted!.toSorted()).toEqual(synonyms.toSorted());
  for (const scenario of refused) {
    expect(() => loaded(scenario)).toThrow("unknown option");
    expect(isValid(scenario)).toBe(false);
  }
});

test("a variant's own option wins over an alias, and two names for one option are an error", () => {
  const base = protocols["quorum-store"]!;
  const mine = { ...base, name: "mine", options: { ...base.options, RF: { type: "integer" as const, default: 0 } } };
  expect(loaded(withOptions("mine", { RF: 7 }), { mine }).world.options).toMatchObject({ RF: 7, N: 3 });
  expect(() => loaded(withOptions("quorum-store", { RF: 2, N: 3 }))).toThrow("set twice");
});

const FIRST_FILES = [
  { protocol: "swim" },
  { protocol: "or-set", options: { fanout: 1 } },
  { protocol: "kafka", nodes: 3, options: { "min.insync.replicas": 2, acks: -1 } },
  { protocol: "patroni", options: { synchronous_mode: true, ttl: "40s" }, faults: [{ at: "9s", crash: "standby" }] },
  { protocol: "redis-sentinel", options: { appendonly: "yes" } },
  { protocol: "raft", nodes: ["a", "b", "c"], faults: [{ at: "1s", pause: "b" }], expect: { "p99.9@during": "< 1s" } },
].map((one) => ({ version: 2, ...one }));

const MISTAKES = [
  { protocol: "rfat" },
  { options: { prevote: true } },
  { options: { reads: "leased" } },
  { duration: 10 },
  { network: { loss: 0.1 } },
  { faults: [{ at: "1s", crush: "n1" }] },
  { faults: [{ at: "1s", crash: "laeder" }] },
  { faults: [{ when: "election.wno", crash: "n1" }] },
  { expect: { "latency.p99": "< 100" } },
  { experiment: { measure: ["latncy.p99"] } },
].map((one) => ({ version: 2, protocol: "raft", ...one }));

test("the loader and the schema accept what a new user writes", () => {
  for (const scenario of [...FIRST_FILES, { version: 2, preset: "etcd", assert: { invariants: true } }]) {
    expect(() => loaded(scenario)).not.toThrow();
    expect(isValid(scenario), JSON.stringify(isValid.errors)).toBe(true);
  }
});

/** A project with the built declarations. Those of scenarios are generated here, because tests do not rebuild types. */
function typedProject(): string {
  const cwd = emptyFolder();
  const home = join(cwd, "node_modules/splitbrain");
  for (const part of ["package.json", ".dist/types", ".dist/schema"])
    cpSync(join(ROOT, part), join(home, part), { recursive: true });
  writeFileSync(join(home, ".dist/types/sim/scenario/typed/generated.d.ts"), scenarioTypes(Object.values(protocols)));
  for (const name of ["vitest", "fast-check", "esbuild"])
    symlinkSync(join(ROOT, "node_modules", name), join(cwd, "node_modules", name), "junction");
  return cwd;
}

function compilerErrors(files: readonly string[], ...flags: string[]): string {
  const cwd = typedProject();
  const names = files.map((_, at) => `${at}.mts`);
  files.forEach((text, at) => writeFileSync(join(cwd, names[at]!), text));
  const words = ["--ignoreConfig", "--strict", "--noEmit", "--module", "nodenext", ...flags, ...names];
  const { stdout, stderr } = spawnSync(process.execPath, [join(ROOT, "node_modules/typescript/bin/tsc"), ...words], {
    cwd,
    encoding: "utf8",
  });
  return stdout + stderr;
}

test(
  "tsc accepts every bundled scenario and spelling, and rejects what the loader does",
  { ...slow, timeout: 600_000 },
  () => {
    const all = entries.map(spellingsOf);
    const files = bundled.map(([, text]) => parse(text, { merge: true })).filter(({ protocol }) => protocol);
    const valid = [
      { protocol: "raft" },
      ...files,
      ...FIRST_FILES,
      ...all.flatMap(({ usual, equal }) => [usual, ...equal.flat()]),
    ];
    const call = (scenario: object): string => `defineScenario(${JSON.stringify(scenario)});`;
    const wrong = [...MISTAKES, ...all.flatMap(({ refused }) => refused.slice(0, 1))];
    for (const scenario of MISTAKES) expect(() => loaded(scenario)).toThrow(/./);
    const lines = [...valid.map(call), ...wrong.map((one) => `// @ts-expect-error\n${call(one)}`)];
    expect(compilerErrors([['import { defineScenario } from "splitbrain";', ...lines].join("\n")])).toBe("");
  },
);

const CALLS = `import * as sb from "splitbrain";
const invariants = [{ name: "a", summary: "", onEnd: () => undefined }];
sb.scenarios("raft", { nodes: 3, options: { preVote: true }, invariants });
void sb.assertProperty(sb.defineProtocol({ name: "a", boot: () => ({}), onMessage: {}, onRequest: {}, invariants }), { invariants });
sb.protocols["raft"]!.invariants![0]!.begin([]);
export const withLevels = (R: number, W: number) => sb.defineScenario({ version: 2, protocol: "quorum-store", options: { R, W } });
export const stored: ReturnType<typeof sb.run> = {} as sb.RunValue;
export const measured = (value: sb.RunValue): [sb.MeasuredRun, number | null] => [value, value.metric("availability")];
export const metricOf = <Name,>(result: sb.MeasuredRun<Name>, name: Name): number | null => result.metric(name);
export const plain: sb.RunValue[] = [sb.run(withLevels(1, 3)), sb.run({ protocol: "raft" })];
metricOf(sb.run(withLevels(1, 3)), "availability");
sb.run({ protocol: "raft" }).metric(String(1));
sb.run({ ...withLevels(1, 3), protocol: "raft" }).metric("elections.started");
// @ts-expect-error
sb.run({ ...withLevels(1, 3), protocol: "raft" }).metric("failover.tim");
export let fresh = sb.run("raft/steady");
export const fitsHelper: { metric(name: string): number | null } = fresh;
// @ts-expect-error
export const unchecked: number = fresh.metric("latency.p99") / 1e6;
export const mapped: (number | null)[] = ["latency.p99"].map(fresh.metric);
// @ts-expect-error
export const neverNull: number[] = ["latency.p99"].map(fresh.metric);
fresh = {} as sb.RunValue;
fresh = sb.run("raft/learner");
export const asMeasured: [sb.MeasuredRun, sb.RunValue] = [fresh, fresh];
export interface Labelled extends sb.RunValue { readonly label: string }
// @ts-expect-error
sb.run<"raft">(sb.defineScenario({ version: 2, protocol: "raft" })).metric("failover.tim");
sb.run({ protocol: "raft", invariants: [{ name: "a", summary: "", onChange: (_, node) => void node.length }] });
export const isOptIn = (shape: sb.Shape): boolean | undefined => (shape.type === "boolean" ? shape.optIn : false);
export const onRequest: sb.Shape = { type: "boolean", optIn: "always" };
export interface Ranked extends sb.Request { readonly level: number }
// @ts-expect-error
sb.run(sb.defineScenario({ version: 2, protocol: "raft" }), { invariants }).metric("failover.tim");`;

test("the manual's complete modules compile under strict", { ...slow, timeout: 600_000 }, () => {
  const pages = readdirSync(join(ROOT, "scenarios/manual"), { recursive: true, encoding: "utf8" });
  const modules = [
    "README.md",
    ...pages.filter((page) => page.endsWith(".md")).map((page) => `scenarios/manual/${page}`),
  ]
    .flatMap((page) => [...read(page).matchAll(/^```ts\n([^]*?)^```$/gm)].map(([, text]) => text!))
    .filter((text) => text.includes('from "splitbrain"') && !/…|from "(?!(splitbrain|vitest|fast-check)")/.test(text));
  expect(modules.length).toBeGreaterThan(10);
  expect(compilerErrors([CALLS, ...modules], "--skipLibCheck")).toBe("");
});

test("`new` names the installed schema by its path from the scenario", async () => {
  const cwd = typedProject();
  mkdirSync(join(cwd, "sim"));
  await splitbrain(["new", "scenario", "a", "--out", "sim"], { cwd });
  const text = readFileSync(join(cwd, "sim/a.yaml"), "utf8");
  expect(text.split("\n")[0]).toBe(
    "# yaml-language-server: $schema=../node_modules/splitbrain/.dist/schema/scenario.json",
  );
  expect(isValid(parse(text))).toBe(true);
});
