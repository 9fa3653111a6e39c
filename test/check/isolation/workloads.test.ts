import { describe, expect, test } from "vitest";
import { check, verifyTransactions } from "../../../sim/check/index.ts";
import { judgeIsolation } from "../../../sim/check/isolation/judge.ts";
import { transactionsOf } from "../../../sim/check/transactions/transaction.ts";
import { sessions } from "./histories.ts";
import { snapshotStore, writeHeavy, type Workload } from "./workloads.ts";

const workloads: { readonly [name: string]: Workload } = {
  "blind writes": writeHeavy,
  "blind writes on few keys": { ...writeHeavy, keys: 2000, skew: 1 },
  "as many reads": { ...writeHeavy, writes: 50 },
};

test.each(Object.entries(workloads))("%s: 1,000 transactions of a store with snapshots have their order", (_, workload) => {
  const history = snapshotStore(workload);
  const verdict = check(history, { model: "rw-register", consistency: "snapshotIsolation", hasRealTime: false });
  expect(verdict.verdict).toBe("pass");
  expect(verdict.explored).toBeLessThan(1000);
  expect(verifyTransactions(verdict, transactionsOf(history)).outcome).toBe("verified");
});

/** What a store with snapshots forbids, or only a serial one (Berenson et al., SIGMOD 1995, and Adya's long fork). */
const broken = {
  "lost update": { lines: ["[a1]", "[a=1 a2]", "[a=1 a3]"], snapshotIsolation: "fail", prefixConsistent: "pass", serializable: "fail" },
  "long fork": { lines: ["[a1]", "[b1]", "[a=1 b=0]", "[a=0 b=1]"], snapshotIsolation: "fail", prefixConsistent: "fail", serializable: "fail" },
  "write skew": { lines: ["[a=0 b=0 a1]", "[a=0 b=0 b1]"], snapshotIsolation: "pass", prefixConsistent: "pass", serializable: "fail" },
} as const;

describe.each(Object.entries(broken))("1,000 transactions, and a %s among them", (_, { lines, ...levels }) => {
  const clean = snapshotStore(writeHeavy);
  const few = sessions(...lines).map((event) => ({ ...event, client: `d${event.client}` }));
  const transactions = transactionsOf([...clean.slice(0, 1000), ...few, ...clean.slice(1000)]);
  test.each(Object.entries(levels))("%s: %s", (consistency, verdict) => {
    const judged = judgeIsolation(transactions, { model: "rw-register", consistency, budget: 20_000 });
    expect(judged.verdict).toBe(verdict);
    expect(verifyTransactions(judged, transactions).outcome).not.toBe("wrong");
    expect((judged.failure?.operations ?? []).every((t) => transactions[t]!.client.startsWith("d"))).toBe(true);
  });
});
