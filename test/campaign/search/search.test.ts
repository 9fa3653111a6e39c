// @module-tag programs
import { join } from "node:path";
import { expect, test } from "vitest";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { planHunt, type HuntTarget } from "../../../sim/app/hunt/plan.ts";
import { folders } from "../../guests/async/support.ts";
import { programTest } from "../../guests/programs/support.ts";
import { ROOT } from "../../house/source.ts";

const create = folders();
const TARGET = { seed: undefined, mutant: undefined, overrides: [], budget: undefined, mostEvents: 1e6, rounds: 1 };
const seeds = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);

/** Returns the faults of a seed's run. Nothing is run. */
async function huntOf(scenario: object, target: Partial<HuntTarget> = {}) {
  const folder = create({
    "s.yaml": JSON.stringify({ version: 1, test: "test.mjs", duration: "15s", ...scenario }),
    "test.mjs": "export async function client() {}",
  });
  const { plan, registry } = await planHunt(join(folder, "s.yaml"), { ...TARGET, ...target });
  return (seed: number) => scenarioOf(plan, { index: 0, seed }, registry).world.faults;
}

const program = { command: "sleep 99" };
const cluster = { services: { kv: { ...program, count: 3 } }, workload: { service: "kv" } };

test("the first run has only the scenario's own faults, and the next two have one more", async () => {
  const faultsOf = await huntOf({ services: { a: program, b: program }, faults: [{ at: "1s", for: "1s", stop: "a" }] });
  expect(seeds(3).map((seed) => faultsOf(seed).map(({ kind }) => kind))).toEqual([
    ["stop"],
    ["stop", "isolate"],
    ["stop", "crash"],
  ]);
});

test("a seed is the same run from any first seed, and a hunt of one run has faults", async () => {
  const scenario = { services: { a: program } };
  const [usual, later] = [await huntOf(scenario), await huntOf(scenario, { seed: 5 })];
  expect(later(5)).toEqual(usual(5));
  expect((await huntOf(scenario, { runs: 1 }))(1).length).toBeGreaterThan(0);
});

test("a cluster has a long partition and a power cut in its first three runs", async () => {
  const faultsOf = await huntOf(cluster);
  const [[partition], [cut]] = [faultsOf(2), faultsOf(3)];
  expect([partition?.kind, cut?.text]).toEqual(["isolate", expect.stringContaining('"crash":["kv-1","kv-2","kv-3"]')]);
  // The workload lasts 10 s, and its last fifth has no faults.
  expect(partition?.lasts?.[0]).toBeGreaterThan(7e9);
});

test("every round of a cluster's hunt has faults", async () => {
  const faultsOf = await huntOf(cluster, { rounds: 4 });
  const starts = seeds(20).flatMap((seed) => faultsOf(seed).map(({ start }) => start));
  const rounds = starts.map((start) => Math.floor((start.type === "at" ? start.at[0] : start.between![0]) / 10e9));
  expect([...new Set(rounds)].toSorted()).toEqual([0, 1, 2, 3]);
});

test.each([
  ["one program", { services: { a: program } }],
  ["a short run", { services: { a: program }, duration: "500ms" }],
  ["only a reliable service", { services: { a: { ...program, reliable: true } } }],
  ["a late instance", { ...cluster, faults: [{ at: "2s", join: "kv-3" }] }],
])("the faults for %s are valid", async (_, scenario) => {
  const faultsOf = await huntOf(scenario);
  expect(seeds(40).filter((seed) => faultsOf(seed).length > 0).length).toBeGreaterThan(30);
});

test("no pattern ends a reliable service or a job", async () => {
  const services = { a: program, fake: { ...program, reliable: true }, job: { command: "true", once: true } };
  const faultsOf = await huntOf({ services });
  const texts = seeds(60).flatMap((seed) => faultsOf(seed).map(({ text }) => text));
  expect(texts.filter((text) => /"(kill|crash)":"a"/.test(text)).length).toBeGreaterThan(0);
  expect(texts.filter((text) => /"(kill|crash|reset)":[^:]*"fake"|"job"|renamed.*emitter/.test(text))).toEqual([]);
});

test.each([
  ["programs", { services: { a: program, b: program } }],
  ["a program beside a reliable one", { services: { a: program, fake: { ...program, reliable: true } } }],
  ["a cluster", cluster],
])("the first ten runs of %s include a reset that needs no decoded statement", async (_, scenario) => {
  const resets = seeds(10)
    .flatMap(await huntOf(scenario))
    .filter(({ kind }) => kind === "reset");
  expect(resets.map(({ start }) => start.type)).toContain("at");
});

const kindsOn = (faults: readonly { kind: string; text: string }[], name: string): string[] =>
  faults.filter(({ text }) => text.includes(`:"${name}"`)).map(({ kind }) => kind);

test("early runs give each service each ordinary fault, for over a second", async () => {
  const faultsOf = await huntOf({ services: { a: program, b: program } });
  const faults = [11, 16, 18, 20].flatMap(faultsOf);
  for (const name of ["a", "b"])
    expect(kindsOn(faults, name)).toEqual([
      "stop",
      "pause",
      "diskError",
      "killChild",
      "kill",
      "deploy",
      "silentClient",
    ]);
  for (const { lasts } of faults) expect(lasts?.[0] ?? Infinity).toBeGreaterThan(1e9);
});

test.each([
  ["is not restarted", { services: { a: { ...program, restart: false } } }],
  ["may not abort", { services: { a: program }, expect: { "process.defects": "== 0" } }],
])("no sync fails in a program that %s", async (_, scenario) => {
  expect(kindsOn(seeds(40).flatMap(await huntOf(scenario)), "a")).not.toContain("diskError");
});

const BUGS = [
  ["deep", "store", "folder-sync", /is lost/],
  ["deep", "store", "thread-race", /sold twice/],
  ["deep", "store", "second-crash", /is lost/],
  ["deep", "store", "third-crash", /is lost/],
  ["late-fill", "api", "late-fill", /is stale/],
  ["deep", "store", "none", /^none$/],
  ["late-fill", "api", "none", /^none$/],
] as const;

for (const [folder, service, bug, message] of BUGS)
  programTest(
    bug === "none" ? `the correct ${service} passes 40 runs` : `40 runs find the bug ${bug}`,
    async () => {
      const overrides = [{ path: `services.${service}.env.BUG`, value: bug }];
      const file = join(ROOT, "test/bench/service-bugs", folder, "scenario.yaml");
      const { plan, registry: protocols } = await planHunt(file, { ...TARGET, overrides });
      let found = "none";
      for (const seed of seeds(40)) {
        const { kind, failures } = runJob(plan, { index: seed - 1, seed }, { protocols });
        if (kind === "pass") continue;
        found = failures[0]?.message ?? kind;
        break;
      }
      expect(found).toMatch(message);
    },
    ["python3"],
    ["slow"],
  );
