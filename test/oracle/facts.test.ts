/** Every kind of fact that a report can state is derived again from the trace, by other code. */
import { expect, test } from "vitest";
import { factKinds, type FactKind } from "../../sim/explain/facts/kinds.ts";
import { dated, sampled, slow } from "../cases.ts";
import { sum } from "../metrics/recount/recording.ts";
import * as cluster from "./facts/cluster.ts";
import * as data from "./facts/data.ts";
import { record, type Recorded } from "./facts/recorded.ts";
import type { Recount } from "./facts/recount.ts";
import { RECIPE_COUNT, recipeScenario, registryScenario, type Generated } from "./facts/scenarios.ts";
import * as service from "./facts/service.ts";

const RECOUNTS: { readonly [Kind in FactKind]: Recount<Kind> } = { ...cluster, ...data, ...service };
const KINDS = Object.keys(factKinds) as FactKind[];

const seedsFrom = (first: number, length: number): number[] => Array.from({ length }, (_, at) => first + at);

function outcomesOf({ operations }: Recorded) {
  const count = (outcome: string, isTimeout = false): number =>
    operations.filter(
      (one) => one.outcome === outcome && (one.end.reason === "timeout" && one.end.kind === "info") === isTimeout,
    ).length;
  const completed = { ok: count("ok"), mismatch: count("mismatch"), refused: count("refused") };
  return {
    ...completed,
    failed: count("fail"),
    timedOut: count("timeout", true),
    unknown: count("timeout"),
    pending: count("pending"),
  };
}

/** Returns the kinds that the run stated, and that a recount covered. */
function compare(given: Generated): string[] {
  const { recorded, result } = record(given);
  const where = JSON.stringify(given);
  expect.soft(result.fates!.outcomes, `the outcomes of ${where}`).toEqual(outcomesOf(recorded));
  const listed = result.disruptions!.flatMap((one) => (one.type === "unserved" ? one.outcomes! : []));
  for (const outcome of ["failed", "timedOut", "unknown"] as const)
    expect
      .soft(sum(listed.map((one) => one[outcome])), `the timeline's ${outcome} in ${where}`)
      .toBe(outcomesOf(recorded)[outcome]);
  for (const [name, { event, detects }] of Object.entries(recorded.protocol.metrics ?? {}))
    if (detects === "member")
      expect
        .soft(result.metrics[`${name}.falseAlarms`], `${name} in ${where}`)
        .toBe(cluster.falseAlarms(recorded, event));
  const votes = cluster.splitVotes(recorded);
  if (votes !== undefined)
    expect.soft(result.conditions?.splitVotes ?? [], `the split votes of ${where}`).toEqual(votes);
  const met = KINDS.filter((kind) => {
    const stated = result.facts!.filter((fact) => fact.kind === kind);
    const expected = (RECOUNTS[kind] as Recount<FactKind>)(recorded, stated);
    if (expected !== undefined) expect.soft(stated, `${kind} in ${where}`).toMatchObject(expected);
    return expected !== undefined && stated.length > 0;
  });
  return votes?.length ? [...met, "splitVote"] : met;
}

test("every kind of fact has a recount", () => {
  expect(KINDS.filter((kind) => typeof RECOUNTS[kind] !== "function")).toEqual([]);
});

test("the recipes meet every kind of fact, and each agrees with its recount", { timeout: 180_000 }, () => {
  const met = seedsFrom(0, RECIPE_COUNT).flatMap((seed) => compare(recipeScenario(seed)));
  expect([...KINDS, "splitVote"].filter((kind) => !met.includes(kind))).toEqual([]);
});

test.each(seedsFrom(dated(1), sampled(4, 48)))(
  "the facts of the registry's scenario %i agree with their recounts",
  (seed) => {
    expect.hasAssertions();
    compare(registryScenario(13 * seed));
  },
);

test.each(seedsFrom(0, 10))("so do those of 100 new scenarios, part %i", { ...slow, timeout: 900_000 }, (part) => {
  const met = seedsFrom(dated(0) + 100 * part, 100).flatMap((seed) =>
    compare(seed % 100 < RECIPE_COUNT ? recipeScenario(seed) : registryScenario(seed)),
  );
  expect(new Set(met).size).toBeGreaterThan(KINDS.length / 2);
});
