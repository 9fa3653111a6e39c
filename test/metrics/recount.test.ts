// @module-tag extended
/** Two properties of every built-in metric: it equals a naive recount, and an irrelevant change leaves it as it is. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { metrics } from "../../sim/metrics/index.ts";
import { cases, slow } from "../cases.ts";
import { changes } from "./recount/changes.ts";
import { differences, recount, valueOf } from "./recount/index.ts";
import { record, reportOf } from "./recount/recording.ts";
import { families, type Case } from "./recount/scenarios.ts";

/** The metrics that no recount has compared with a value other than 0 so far. Three families have their own tests. */
const unconfirmed = new Set(Object.keys(metrics).filter((name) => !/^(brokered|catchUp|failover)\./.test(name)));

/** The search for unconfirmed metrics starts with the seed of the properties, and would repeat their cases. */
const compared = new Set<string>();

async function compareWithRecount(given: Case): Promise<void> {
  if (compared.has(JSON.stringify(given))) return;
  const { recording, reported } = await record(given);
  const expected = recount(recording);
  const names = Object.keys(expected).filter((name) => expected[name] !== undefined);
  expect(differences(reported, expected, names)).toEqual([]);
  for (const name of names) if (valueOf(expected[name])) unconfirmed.delete(name);
  compared.add(JSON.stringify(given));
}

test.each(families)("every metric equals its recount: %s", (_, family) =>
  fc.assert(fc.asyncProperty(family, compareWithRecount), { numRuns: cases(2), endOnFailure: true }),
);

test("every metric has a recount in ./recount, and a scenario there in which it is not 0", async () => {
  for (let seed = 1; seed <= 20; seed += 1)
    for (const [, family] of families)
      if (unconfirmed.size > 0) await compareWithRecount(fc.sample(family, { seed, numRuns: 1 })[0]!);
  expect([...unconfirmed]).toEqual([]);
});

test.each(changes)("no metric depends on $name", slow, (change) => {
  const affected = fc
    .noBias(fc.oneof(...families.map(([, family]) => family)))
    .filter((given) => JSON.stringify(change.apply(given)) !== JSON.stringify(given));
  const isUnchanged = async (given: Case): Promise<void> => {
    const [before, after] = [await reportOf(given), await reportOf(change.apply(given))];
    const names = Object.keys({ ...before, ...after }).filter((name) => !change.except?.test(name));
    expect(differences(after, before, names)).toEqual([]);
  };
  return fc.assert(fc.asyncProperty(affected, isUnchanged), { numRuns: cases(3), endOnFailure: true });
});

/** Rare cases that the properties found. */
const found: Case = {
  family: "found",
  protocol: "lww-register",
  seed: 1,
  duration: 2550,
  until: 2000,
  warmup: 0,
  faults: [],
  workload: { rate: "42/s", timeout: "10s" },
  more: { network: { latency: "1ms..3ms" } },
};

test("a read before a permanent crash does not hide a lost write", () => {
  const faults = [
    { at: 503, isolate: "eu-b-1" },
    { at: 1703, crash: "eu-b-1" },
  ];
  return compareWithRecount({ ...found, seed: 171555, until: 1500, faults });
});

test("a backlog of reads and writes together counts towards latency", () => {
  const workload = { rate: "68/s", timeout: "10s" };
  return compareWithRecount({ ...found, seed: 23690, workload, more: { cpu: { perMessage: "40ms" } } });
});

test("an alert on a later crash does not detect one that a restart has repaired", async () => {
  const faults = [
    { at: 503, crash: "eu-a-1" },
    { at: 606, restart: "eu-a-1" },
    { at: 1503, for: 600, crash: "eu-a-1" },
  ];
  const reported = await reportOf({ ...found, faults, alert: { for: 200, hasBlindRule: false } });
  // The second crash is scraped at 1.6 s, so the alert fires at 1.8 s.
  expect(reported).toMatchObject({ "alerts.undetectedFaults": 1, "alerts.detection.max": 297e6 });
});
