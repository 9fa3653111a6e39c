/** Changes to a scenario that must not change its answer. The nightly tries each on every protocol. */
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { askingForPromises } from "../../sim/campaign/checks/asking.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { dated, isNightly } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";
import { changedFigures, isSameHistory, linesOf, simulate, verdictsOf } from "./compare.ts";
import { isValid, loaded, PROTOCOLS, sampleFor, scaled, type Sample, type Written } from "./scenarios.ts";

const OF_CLIENTS = /^(availability|latency|staleness|outages|unavailable|writes\.|failover|operations\.unserved)/;
const IN_CI = ["raft", "lww-register"];

const seeds = PROTOCOLS.map((_, at) => dated(0) + at)
  .map((seed) => [PROTOCOLS[seed % PROTOCOLS.length]!, seed] as const)
  .filter(([protocol]) => isNightly || IN_CI.includes(protocol));

function expectSame(a: RunResult, b: RunResult, compared = /./, factor = 1): void {
  expect(verdictsOf(b)).toEqual(verdictsOf(a));
  expect(changedFigures(a, b, compared, factor)).toEqual([]);
  expect(linesOf(b)).toEqual(linesOf(a));
}

function spellingsOf({ kind, victims, at }: Sample): Written[][] {
  const open = { at: at(2), [kind]: victims };
  const during = { at: at(2), for: at(2) };
  return [
    [open, { at: at(4), heal: kind }],
    [
      { at: at(4), heal: "x" },
      { ...open, name: "x" },
    ],
    [{ every: at(100), between: [at(2), at(4)], for: at(2), [kind]: victims }],
    ...(kind === "crash" ? [[open, ...victims.map((restart) => ({ at: at(4), restart }))]] : []),
    ...(kind === "isolate" ? [[{ ...during, partition: [...victims, "rest"] }]] : []),
  ];
}

function checksOfHunt(written: Written) {
  const plain = { ...written, expect: undefined };
  const text = JSON.stringify({ ...plain, faults: [...written["faults"], { random: {} }] });
  const given = { text, file: "s.yaml", overrides: [], mostEvents: 1, budget: undefined };
  return askingForPromises(given, loaded(plain), protocols).notAsked.map(({ name }) => name);
}

/** When the faults that each line needs began. */
const blameOf = ({ disruptions = [], faults }: RunResult) =>
  disruptions.map(({ needs }) => needs?.map((at) => faults[at]!.fromNs));

describe.each(seeds)("%s, seed %i", (protocol, seed) => {
  const sample = sampleFor(seed);
  const { written, at, pick } = sample;
  let simulated: ReturnType<typeof simulate> | undefined;
  const base = () => (simulated ??= simulate(written));
  /** In CI, every pair must be comparable. */
  const skipUnless = (skip: (why: string) => void, isComparable: boolean, why: string): void => {
    if (!isComparable && isNightly) skip(why);
    expect(isComparable, why).toBe(true);
  };

  test("every spelling of the fault gets the same checks in a hunt", () => {
    const checks = checksOfHunt(written);
    for (const faults of spellingsOf(sample)) expect(checksOfHunt({ ...written, faults })).toEqual(checks);
  });

  test("another spelling gets the same figures and blame", ({ skip }) => {
    const placebo = { at: at(1.5), for: at(4), slow: { nodes: "all", by: "1us" } };
    const beside = (faults: Written[]) => simulate({ ...written, faults: [placebo, ...faults] }, true);
    const one = beside(written["faults"]);
    const other = beside(pick("spelling", spellingsOf(sample)));
    skipUnless(skip, isSameHistory(one, other), "events of one instant are in another order");
    expectSame(one.result, other.result, /^(?!faults\.)/);
    expect(blameOf(other.result)).toEqual(blameOf(one.result));
  });

  test("other names keep the guarantees", ({ skip }) => {
    skipUnless(skip, sample.nodes[0] === "n1", "the nodes are named after their roles or zones");
    const names = ["west", "db10", "db2", "alpha", "zulu"];
    const text = JSON.stringify({ ...written, nodes: sample.nodes });
    const { result } = simulate(JSON.parse(text.replace(/"n(\d)"/g, (_, nth) => `"${names[nth - 1]}"`)));
    // Random streams are named after nodes, so the figures differ.
    const limits = { availability: undefined, "outages.longest": undefined };
    expect({ ...verdictsOf(result), ...limits }).toEqual({ ...verdictsOf(base().result), ...limits });
    expect(JSON.stringify([result.expectations, result.remarks, result.disruptions])).not.toMatch(/\bn\d\b/);
  });

  test("an idle tail changes nothing for the clients", () => {
    const { result } = simulate({ ...written, duration: at(24) });
    const decided = Object.entries(verdictsOf(base().result)).filter(([, verdict]) => verdict !== "unknown");
    expect(verdictsOf(result)).toMatchObject(Object.fromEntries(decided));
    expect(changedFigures(base().result, result, OF_CLIENTS)).toEqual([]);
  });

  test("a slice and an expectation only observe", () => {
    const check = pick("check", [{ "writes.lost": "== 0" }, { "latency.p90": "< 1s" }, { "catchUp.time": "< 1s" }]);
    const sliced = { ...written, slices: { early: { between: [at(1), at(3)] } } };
    const checked = { ...written, expect: { ...written["expect"], ...check } };
    const observed = [{ ...sliced, expect: checked.expect }, sliced, checked].find(isValid)!;
    expect(changedFigures(base().result, simulate(observed).result, /./)).toEqual([]);
  });

  test("a harsher fault looks no better", ({ skip }) => {
    skipUnless(skip, "workload" in written, "it has no clients");
    const change = pick("harsher", [{ for: at(4) }, { for: undefined }, { [sample.kind]: sample.servers }]);
    const other = simulate({ ...written, expect: undefined, faults: [{ ...written["faults"][0], ...change }] });
    const { metrics } = base().result;
    expect(other.result.metrics["availability"]).toBeLessThanOrEqual(metrics["availability"]! + 0.05);
    // The margin is one random election timeout.
    for (const name of ["unavailable.longestNs", "outages.longestNs"])
      expect(other.result.metrics[name], name).toBeGreaterThanOrEqual(0.7 * metrics[name]! - 0.4 * sample.unitNs);
  });

  test("a faster clock scales the figures", ({ skip }) => {
    // Many options refuse less than 1 ms.
    const factor = [0.01, 0.02, 0.05, 0.1].find((one) => isValid(scaled(written, one)));
    skipUnless(skip, factor !== undefined, "its options cannot be shortened");
    const other = simulate(scaled(written, factor!));
    // A constant timer, such as Sentinel's ping, fires less often in the shorter run.
    const hasScaled = other.result.events > 0.9 * base().result.events;
    skipUnless(skip, hasScaled && isSameHistory(base(), other, factor), "it has timers that are no options");
    expectSame(base().result, other.result, OF_CLIENTS, factor);
  });

  test.runIf(isNightly ? seed % 6 === 0 : protocol === IN_CI[1])("run, sweep and hunt agree", async () => {
    const faults = [{ between: [at(1), at(5)], random: {} }];
    // A hunt adds no faults to these, and varies `target` unless it is set.
    const open = { ...written, expect: undefined, faults };
    const random = [{ ...open, workload: { ...written["workload"], target: "any" } }, open].find(isValid)!;
    const cwd = folderWith({ "s.yaml": JSON.stringify(written), "random.yaml": JSON.stringify(random) });
    const json = async (words: string) =>
      JSON.parse((await splitbrain([...words.split(" "), "--json"], { cwd })).stdout);
    const { result } = base();
    expectSame(result, await json("run s.yaml --no-trace"));
    const [cell] = (await json("sweep s.yaml --runs 1 --workers 1")).cells;
    const means = Object.entries<any>(cell.metrics).map(([name, one]) =>
      one?.meanNs === undefined ? [name, one?.mean ?? null] : [`${name}Ns`, one.meanNs],
    );
    const metrics = Object.fromEntries(means.filter(([name]) => typeof result.metrics[name] === "number"));
    expect([cell.verdicts[result.verdict], changedFigures({ metrics }, result, /./)]).toEqual([1, []]);
    expect((await json("hunt random.yaml --runs 1 --workers 1 --no-long-faults")).verdict).toBe(
      simulate(random).result.verdict,
    );
  });
});
