// @module-tag extended
import { expect, test } from "vitest";
import { explore, type ScenarioObject } from "../../sim/library.ts";
import { isNightly } from "../cases.ts";
import { oneVote } from "./one-vote.ts";

const faults = { timeouts: 2, crashes: 1, drops: 1, duplicates: 1 };
const script = (...steps: [string, string][]) =>
  steps.map(([client, f], at) => ({ at: `${at + 1}s`, client, [f]: "k1" }));

const searches: [name: string, verdict: string, scenario: ScenarioObject, mutant?: string][] = [
  ["one-vote", "pass", { protocol: oneVote, explore: faults }],
  ["one-vote, forgetful", "fail", { protocol: oneVote, explore: faults }, "forgetful"],
  ["one-vote, ordered", "pass", { version: 1, protocol: oneVote, network: { fifo: true }, explore: faults }],
  [
    "one-vote, ordered and forgetful",
    "fail",
    { version: 1, protocol: oneVote, network: { fifo: true }, explore: faults },
    "forgetful",
  ],
  [
    "raft, forgotten vote",
    "fail",
    { protocol: "raft", explore: { operations: 0, timeouts: 2, crashes: 1 } },
    "vote-not-persisted",
  ],
  ["abd", "pass", { protocol: "abd", explore: { operations: 1, crashes: 1 } }],
  [
    "abd, nothing saved",
    "fail",
    {
      version: 1,
      protocol: "abd",
      workload: { clients: 1, script: script(["c1", "write"], ["c1", "read"]) },
      explore: { crashes: 1 },
    },
    "nothing-saved",
  ],
];

if (isNightly)
  searches.push(
    ["raft", "pass", { protocol: "raft", explore: { operations: 0, timeouts: 1, crashes: 1, drops: 1 } }],
    ["raft, one operation", "pass", { protocol: "raft", explore: { operations: 1, timeouts: 1, crashes: 1 } }],
    ["abd, two operations", "pass", { protocol: "abd", explore: { operations: 2 } }],
  );

test.each(searches)("each reduction gives the plain search's verdict for %s", (_, verdict, scenario, mutant) => {
  const [plain, ...reduced] = [
    { symmetry: false, partialOrder: false },
    { symmetry: true, partialOrder: false },
    { symmetry: false, partialOrder: true },
    { symmetry: true, partialOrder: true },
  ].map((settings) => explore(scenario, { ...settings, ...(mutant && { mutant }) }));
  expect(plain!.verdict).toBe(verdict);
  for (const result of reduced) {
    expect(result.verdict).toBe(verdict);
    expect(result.counterexample?.steps.length).toBe(plain!.counterexample?.steps.length);
    if (verdict === "pass") expect(result.searches[0]!.reached).toEqual(plain!.searches[0]!.reached);
  }
  if (verdict === "pass") expect(reduced.at(-1)!.states).toBeLessThan(plain!.states);
});

test("symmetry counts the states up to renaming", () => {
  // After three boots, one of three nodes stands (1 class, 3 states). Its sync sends two Asks. Each peer then has not
  // received its Ask, is syncing, has its Yes in flight, or has had it delivered: 4 × 4 states, or 10 unordered pairs.
  const count = (symmetry: boolean) =>
    explore({ version: 1, protocol: oneVote, explore: { timeouts: 1 } }, { symmetry, partialOrder: false }).states;
  expect(count(false)).toBe(4 + 3 * (1 + 16));
  expect(count(true)).toBe(4 + 1 + 10);
});
