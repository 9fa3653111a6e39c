/** The search for time, on the manual's lease. Its lease is 30 s and its margin 1 s, which decides each verdict. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { entryText, untestedEntries } from "../../../sim/campaign/ledger/words.ts";
import type { HuntResult } from "../../../sim/app/hunt/result.ts";
import { faultsEndMs } from "../../../sim/campaign/swarm/swarm-run.ts";
import { generateScenario } from "../../../sim/campaign/swarm/generate.ts";
import { millisecondsOf } from "../../../sim/campaign/swarm/data.ts";
import { profileOf } from "../../../sim/campaign/swarm/profile.ts";
import { extentOf } from "../../../sim/campaign/time/extent.ts";
import { timeNeedsLines } from "../../../sim/explain/remarks/time-bounds.ts";
import { defineProtocol, ms, protocols, run, type Value } from "../../../sim/index.ts";
import { slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";

const LEASE = /```ts\n([^]*?)```/.exec(readFileSync("scenarios/manual/protocols/leases.md", "utf8"))![1]!;

const assuming = (bounds: string, source = LEASE): string =>
  source.replace("invariants: [oneHolder],", `$& swarm: { assumes: { ${bounds} } },`);

const FROM_ARRIVAL = LEASE.replace("Grant(state, { askedAt })", "Grant(state, _, __, ctx)").replace(
  "= askedAt + LEASE",
  "= ctx.now + LEASE",
);

async function hunt(source: string, ...flags: string[]) {
  const cwd = emptyFolder();
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(resolve("."), join(cwd, "node_modules/splitbrain"));
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
  writeFileSync(join(cwd, "lease.ts"), source);

  const { stdout, stderr } = await splitbrain(["hunt", "./lease.ts", "--json", ...flags], { cwd });
  return { output: stdout + stderr, ...(JSON.parse(stdout) as Partial<HuntResult>) };
}

describe("the manual's lease", { timeout: 120_000 }, () => {
  test("fails on a clock error that it has not bounded, which is shrunk to a size near the lease", slow, async () => {
    const { failures } = await hunt(LEASE, "--runs", "20");
    expect(failures![0]!.timeNeeds!.clockErrorNs).toBeGreaterThan(ms(1_000) / 4);
    expect(failures![0]!.timeNeeds!.clockErrorNs).toBeLessThanOrEqual(ms(90_000));
  });

  test("passes within a quarter of its margin, after pauses and jumps", slow, async () => {
    const { verdict, searches } = await hunt(assuming('clockError: "200ms"'), "--runs", "12");
    expect(verdict).toBe("pass");
    expect(Object.keys(searches!)).toContain("aimedWalks");
  });

  test("fails if it counts from a grant's arrival, unless no outage outlasts the margin", slow, async () => {
    const { failures } = await hunt(
      assuming('clockError: "0ms"', FROM_ARRIVAL.replace("ms(1_000)", "ms(20_000)")),
      "--runs",
      "20",
    );
    expect(failures![0]!.timeNeeds!.outageNs).toBeGreaterThan(ms(20_000));

    const bounded = await hunt(assuming('clockError: "0ms", outage: "450ms"', FROM_ARRIVAL), "--runs", "12");
    expect(bounded.verdict).toBe("pass");
  });

  test("has no long faults with --no-long-faults, and no walks with --no-walks", async () => {
    const bounded = assuming('clockError: "200ms"');
    expect((await hunt(bounded, "--runs", "8", "--no-long-faults", "--no-walks")).searches).toBeUndefined();

    const { operations, ledger = [] } = await hunt(bounded, "--runs", "8", "--no-walks");
    expect(operations!.walks).toBeUndefined();
    expect(untestedEntries(ledger).map(entryText)).toContain("walks, because you turned them off");
  });

  test("a misspelt bound is refused", async () => {
    const { output } = await hunt(assuming('clockSkew: "1s"'), "--runs", "2");
    expect(output).toContain("`swarm.assumes` must be");
  });
});

test("the usual runs keep to the bounds too", () => {
  const store = protocols["lww-register"]!;
  const protocol = { ...store, swarm: { assumes: { clockError: "20ms", outage: "400ms" } } };
  const generation = { protocol, profile: profileOf(protocol), stated: { version: 1, protocol: store.name } };
  const scenarios = Array.from({ length: 60 }, (_, seed) => generateScenario(generation, seed));
  const extents = scenarios.map((scenario) => extentOf(scenario));

  expect(Math.max(...extents.map(({ clockErrorMs }) => clockErrorMs))).toBe(20);
  expect(Math.max(...extents.map(({ outageMs }) => outageMs))).toBeLessThanOrEqual(400);
  expect(Math.max(...extents.map(({ outageMs }) => outageMs))).toBeGreaterThan(300);

  const staysDown = (fault: object) => !("for" in fault) && ["crash", "pause", "isolate"].some((kind) => kind in fault);
  // Only a final power loss, and the nodes that stay down, come after the other faults.
  for (const { faults = [] } of scenarios) {
    const timed = faults.filter((fault) => "at" in fault && fault["crash"] !== "all" && !staysDown(fault));
    const firstMs = Math.min(...timed.map(({ at }) => millisecondsOf(at)!));
    expect(faultsEndMs({ faults: timed }) - firstMs).toBeLessThanOrEqual(400);
  }
});

test("jumps that are not undone add up", () => {
  const jump = (at: string, reset: boolean) => ({ at, for: "1s", skew: { nodes: "n1", by: "-2s", reset } });
  expect(extentOf({ faults: [jump("1s", true), jump("3s", true)] }).clockErrorMs).toBe(2_000);
  expect(extentOf({ faults: [jump("1s", false), jump("3s", true)] }).clockErrorMs).toBe(4_000);
});

test("a node's outages count as one until a calm period, and those of other nodes may overlap", () => {
  const faults = [
    { at: "1s", for: "500ms", crash: "n1" },
    { at: "2s", for: "1s", pause: "n1" },
    { at: "2500ms", for: "2s", isolate: "n2" },
    { at: "20s", for: "1s", crash: "n1" },
  ];
  expect(extentOf({ faults }, ["n1", "n2", "n3"], ms(2_000))).toMatchObject({ outageMs: 2_000, jointOutageMs: 3_500 });
});

test("a failure suggests a bound on clocks without a value, and none on outages", () => {
  expect(timeNeedsLines({ outageNs: ms(34_000), assumes: { clockError: "20ms" } })).toEqual([
    "This failure has an outage of 34s.",
  ]);
  expect(timeNeedsLines({ outageNs: ms(1_300), clockErrorNs: ms(2_000) })).toEqual([
    "This failure has a clock error of 2s and an outage of 1.3s. " +
      "If the design assumes a smaller clock error, declare its `clockError` in `swarm.assumes`.",
  ]);
});

test("the `random` faults of a scenario keep to the bounds", () => {
  const protocol = { ...protocols["lww-register"]!, swarm: { assumes: { clockError: "20ms", outage: "400ms" } } };
  const schedules = Array.from({ length: 12 }, (_, seed) => {
    const { faults } = run({ protocol, seed, duration: "8s", workload: { rate: "5/s" }, faults: [{ random: {} }] });
    return faults;
  });

  expect(schedules.flat().length).toBeGreaterThan(10);
  expect(schedules.flat().map(({ fault }) => fault)).not.toContain("skew");
  for (const faults of schedules) {
    const timesNs = faults.flatMap(({ fromNs, untilNs }) => [fromNs, untilNs ?? fromNs]);
    expect(Math.max(...timesNs) - Math.min(...timesNs)).toBeLessThanOrEqual(ms(400));
  }
});

test.each(["set", undefined])("without `takes`, a remove names an element that was added (model: %s)", (model) => {
  const removed: boolean[] = [];
  const protocol = defineProtocol<{ added: Value[] }, never, never>({
    name: "list",
    ...(model && { model }),
    boot: () => ({ added: [] }),
    onMessage: {},
    onTimer: {},
    onRequest: {
      read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: [...state.added] }),
      add(state, request, ctx) {
        state.added = [...state.added, request.value];
        ctx.reply(request, { type: "ok" });
      },
      remove(state, request, ctx) {
        removed.push(state.added.includes(request.value));
        ctx.reply(request, { type: "ok" });
      },
    },
  });
  const workload = { rate: "50/s", operations: { read: 1, add: 1, remove: 1 } };
  run({ version: 2, protocol, nodes: 1, duration: "2s", workload });

  expect(removed.length).toBeGreaterThan(5);
  expect(removed).not.toContain(false);
});
