/**
 * With `commit: transaction`, a record's work is done exactly if a `read_committed` reader of the results sees its output.
 * The reader here follows the brokers' logs and their markers, and none of the events that the metrics count.
 */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { decide, onCommit, type Undecided } from "../../../protocols/kafka/invariants/committed.ts";
import { RESULTS } from "../../../protocols/kafka/topics.ts";
import { run } from "../../runs.ts";
import { load } from "../../../sim/scenario/load.ts";

function runWithReader(fault: string) {
  const outputs: string[] = [];
  const undecided: Undecided = [];
  const reader = {
    name: "read_committed reader",
    summary: "Notes the committed outputs.",
    begin: () => ({ ends: {} }),
    ...onCommit((_, partition, next) => {
      if (partition !== RESULTS) return undefined;
      const committed = decide(undecided, next).filter(({ outcome }) => outcome === "commit");
      for (const { batch } of committed) outputs.push(...batch.records.map(({ value }) => JSON.stringify(value)));
      return undefined;
    }),
  };
  const kafka = { ...protocols["kafka"]!, invariants: [...protocols["kafka"]!.invariants!, reader] };
  const text = `version: 2
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1, staticMembership: true, commit: transaction }
duration: 30s
workload: { clients: { producer: 1, consumer: 1 }, rate: 4/s, keys: 1, from: 4s, until: 8s }
faults: [${fault}]`;
  const { result } = run(load({ text, file: "test.yaml", protocols: { kafka } }));
  return { result, outputs };
}

/** The steps of a commit are a few milliseconds apart. */
const moments = [
  ...[0, 2, 4, 8].map((delay) => `when: records.processed, after: ${delay}ms`),
  ...[0, 1, 3].map((delay) => `when: transaction.committed, after: ${delay}ms`),
  "when: transaction.ended",
];

test.each(moments.flatMap((moment) => ["consumer-1", "role(broker)"].map((target) => [target, moment])))(
  "a kill of %s (%s) loses and duplicates nothing",
  (target, moment) => {
    const { result, outputs } = runWithReader(`{ ${moment}, nth: 3, for: 300ms, kill: ${target} }`);
    const { metrics } = result;

    expect(result.faults.length).toBeGreaterThan(0);
    expect(new Set(outputs).size).toBe(outputs.length);
    expect(metrics).toMatchObject({
      "work.records.completed": outputs.length,
      "work.records.lost": 0,
      "records.duplicated.count": 0,
    });
  },
);
