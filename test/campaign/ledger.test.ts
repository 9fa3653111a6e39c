/** The ledger of literal outcomes, and what is derived from it. */
import { expect, test } from "vitest";
import { concludeRecorded } from "../../sim/app/hunt/conclusion.ts";
import { passNotices } from "../../sim/app/hunt/diagnostics.ts";
import { reportOf } from "../../sim/campaign/hunt/tally.ts";
import type { Outcome } from "../../sim/campaign/jobs/job.ts";
import { withoutResult } from "../../sim/campaign/jobs/outcome.ts";
import { checkedIn, gapsIn } from "../../sim/campaign/ledger/ledger.ts";
import { CellSamples } from "../../sim/campaign/sweep/samples.ts";

/** Runs that passed despite a crash, and checked their invariants. */
const passingRuns = (...runs: Partial<Outcome>[]): Outcome[] =>
  runs.map((fields, index) => ({
    ...withoutResult({ index, seed: index + 1 }, { kind: "pass" }),
    faults: { crash: 1 },
    checked: ["invariants"],
    ...fields,
  }));

const concluded = (outcomes: readonly Outcome[]) =>
  concludeRecorded({ protocol: "raft", plan: {} }, { report: reportOf(outcomes), ended: "runs" });

const MADE = { checked: ["invariants", "progress"] };
const SKIPPED = { checkGaps: [{ name: "progress", reason: "duration" }] } as const;

test("a hunt and a cell of a sweep count the same runs into the same entries", () => {
  const outcomes = passingRuns(MADE, SKIPPED, SKIPPED);
  const cell = new CellSamples([]);
  for (const outcome of outcomes) cell.add(outcome);

  expect(cell.ledger).toEqual(reportOf(outcomes).ledger);
  expect(checkedIn(cell.ledger)).toEqual({ invariants: 3, progress: 1 });
  expect(gapsIn(cell.ledger)).toEqual([{ name: "progress", reason: "duration", runs: 2, isTotal: false }]);
});

test("a check is a warning only if no run made it, and a test prints what a hunt calls partly checked", () => {
  expect(concluded(passingRuns(SKIPPED, SKIPPED)).remarks).toMatchObject([{ kind: "checks.never" }]);

  const partly = concluded(passingRuns(MADE, SKIPPED));
  const why = "because the run ends too soon after the workload and the faults";
  expect([partly.verdict, partly.remarks]).toEqual(["pass", undefined]);
  expect(passNotices(partly)).toEqual([
    `Skipped: progress in 1 of 2 runs, ${why}.`,
    `Partly checked: skipped progress in 1 run, ${why}.`,
  ]);
});

test("a gap of additional runs has its own entry, unless the seeds' own runs have it too", () => {
  const additionalChecks = [{ additional: "longFaults", checked: ["invariants"], ...SKIPPED }];
  const searchesOfGaps = (...runs: Partial<Outcome>[]) =>
    gapsIn(reportOf(passingRuns(...runs)).ledger).map(({ additional }) => additional);

  expect(searchesOfGaps({ ...MADE, additionalChecks })).toEqual(["longFaults"]);
  expect(searchesOfGaps({ ...SKIPPED, additionalChecks })).toEqual([undefined]);
});

test("unfinished work is a warning, and makes the verdict unknown if no run finished its own", () => {
  const [first, second] = [{ unfinished: "No job finished." }, { unfinished: "A job is stuck." }];
  expect(concluded(passingRuns(first, second, {}))).toMatchObject({
    verdict: "pass",
    remarks: [{ kind: "hunt.unfinished", figures: { runs: 2, of: 3, first: "No job finished." } }],
  });

  const { verdict, ledger } = concluded(passingRuns(first, second));
  expect([verdict, ledger[0]?.remedy]).toEqual(["unknown", "In the first: No job finished."]);
});

test("runs that checked nothing are unknown, but not those of a journal that does not list its checks", () => {
  expect(concluded(passingRuns({ checked: [] })).verdict).toBe("unknown");
  expect(concluded(passingRuns({ checked: undefined })).verdict).toBe("pass");
});
