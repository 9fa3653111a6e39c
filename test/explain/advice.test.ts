/** Follows the advice of a run to change a setting, and sees the promised effect. */
import { expect, test } from "vitest";
import { ms, seconds } from "../../sim/protocol.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { runScenario } from "../scenario/running.ts";

interface Advice {
  readonly text: string;
  readonly scenario: string;
  /** Each is a way to follow it: a part of the scenario, and its replacement. */
  readonly edits: readonly (readonly [string, string])[];
  /** False as written, and true after each edit. */
  readonly works: (result: RunResult) => boolean;
}

const metric = ({ metrics }: RunResult, name: string): number => metrics[name] ?? 0;
const fails = ({ verdict }: RunResult): boolean => verdict === "fail";

const KAFKA = `protocol: kafka, roles: { controller: 1, broker: 3 }, duration: 4s, expect: { invariants: true },
  workload: { clients: { producer: 1, consumer: 1 }, rate: 10/s, keys: 1 }`;
const FAILOVER = `protocol: primary-backup-kv, options: { replication: asynchronous }, duration: 3s,
  network: { latency: 20ms }, workload: { rate: 100/s, until: 1100ms, operations: [write], network: { latency: 1ms } },
  faults: [{ at: 1s, crash: primary }]`;

const ADVICE: readonly Advice[] = [
  {
    text: "set `duration`, or write `version: 2`",
    scenario: "protocol: abd, workload: { rate: 1/s }, faults: [{ at: 5s, for: 10s, crash: n1 }]",
    edits: [
      ["abd", "abd, duration: 20s"],
      ["version: 1", "version: 2"],
    ],
    works: ({ faults }) => faults[0]!.untilNs === seconds(15),
  },
  {
    text: "write `partition: [n1, rest]`",
    scenario: "protocol: raft, nodes: 3, duration: 3s, workload: { rate: 10/s }, faults: [{ at: 1s, partition: [n1] }]",
    edits: [["[n1]", "[n1, rest]"]],
    works: (result) => metric(result, "availability") > 0.9,
  },
  {
    text: "write `partition: [zone(a), rest]` or `version: 2`",
    scenario: `protocol: raft, nodes: { a: 2, b: 1 }, duration: 3s, workload: { rate: 10/s, at: { a: 3 } },
      faults: [{ at: 1s, isolate: zone(a) }]`,
    edits: [
      ["isolate: zone(a)", "partition: [zone(a), rest]"],
      ["version: 1", "version: 2"],
    ],
    works: (result) => metric(result, "availability") > 0.9,
  },
  {
    text: "use unavailable.total",
    scenario: `protocol: raft, nodes: { a: 2, b: 1 }, duration: 5s, workload: { rate: 20/s, at: { a: 2, b: 1 } },
      faults: [{ at: 1s, for: 3s, partition: [zone(b), rest] }], expect: { unavailable.longest: < 2s }`,
    edits: [["unavailable.longest", "unavailable.total"]],
    works: fails,
  },
  {
    text: "set workload.retry.after above the normal latency",
    scenario: "protocol: lww-register, duration: 2s, network: { latency: 150ms }, workload: { rate: 10/s }",
    edits: [["10/s", "10/s, retry: { after: 900ms }"]],
    works: (result) => metric(result, "operations.retries") === 0,
  },
  {
    text: "list every pair, or use `network.regions`",
    scenario: `protocol: abd, nodes: { eu-west-1: 1, us-east-1: 1, ap-south-1: 1 }, duration: 2s,
      workload: { rate: 5/s, at: { eu-west-1: 3 } },
      network: { latency: 1ms, zones: { eu-west-1-us-east-1: 40ms } }`,
    edits: [
      ["40ms", "40ms, eu-west-1-ap-south-1: 60ms, us-east-1-ap-south-1: 90ms"],
      ["zones: { eu-west-1-us-east-1: 40ms }", "regions: aws"],
    ],
    works: (result) => metric(result, "latency.p50Ns") > ms(50),
  },
  {
    text: "set `network.regions` to aws",
    scenario: `protocol: abd, nodes: { us-east-1: 2, us-west-2: 1 }, duration: 1s,
      workload: { rate: 10/s, at: { us-east-1: 1, us-west-2: 2 } }`,
    edits: [["1s", "1s, network: { regions: aws }"]],
    works: ({ slices = [] }) => new Set(slices.map(({ region }) => region)).size === 2,
  },
  {
    text: "name a region for each in `workload.at`",
    scenario: `protocol: abd, nodes: { eu-west-1: 1, us-east-1: 1, ap-south-1: 1 }, network: { regions: aws },
      duration: 2s, workload: { rate: 5/s }`,
    edits: [["5/s", "5/s, at: { eu-west-1: 3 }"]],
    works: (result) => metric(result, "latency.p50Ns") > ms(50),
  },
  {
    text: "Widen `between`, or shorten `for`",
    scenario: `protocol: raft, duration: 3s, workload: { rate: 1/s },
      faults: [{ when: election.won, between: [0s, 1s], for: 900ms, crash: n1 }]`,
    edits: [
      ["1s]", "2900ms]"],
      ["900ms", "100ms"],
    ],
    works: ({ faults }) => faults.length === 1,
  },
  {
    text: "give a range such as 1s..2s, or use `protocol: etcd`",
    scenario: "protocol: raft, options: { electionTimeout: 1s }, duration: 5s, workload: { rate: 2/s }",
    edits: [
      ["Timeout: 1s", "Timeout: 1s..2s"],
      ["raft, options: { electionTimeout: 1s }", "etcd"],
    ],
    works: (result) => metric(result, "operations.ok") > 0,
  },
  {
    text: "raise `recoveryTimeout`",
    scenario: `protocol: epaxos, options: { recoveryTimeout: 20ms..40ms }, network: { latency: 30ms }, duration: 2s,
      workload: { rate: 5/s, retry: false }`,
    edits: [["20ms..40ms", "1s..2s"]],
    works: (result) => metric(result, "instances.recovered.count") === 0,
  },
  {
    text: "set `workload.target: nearest`",
    scenario: `protocol: quorum-store, nodes: { eu: 3, us: 3 }, network: { zones: { eu-us: 40ms } }, duration: 1s,
      options: { N: { eu: 3, us: 3 }, R: LOCAL_QUORUM, W: LOCAL_QUORUM }, workload: { rate: 20/s, at: { eu: 3 } }`,
    edits: [["20/s", "20/s, target: nearest"]],
    works: (result) => metric(result, "latency.maxNs") < ms(40),
  },
  {
    text: "set `failoverDetector: true`",
    scenario: `protocol: redis-sentinel, options: { down-after-milliseconds: 1000 }, duration: 12s,
      workload: { rate: 5/s, operations: [write] }, faults: [{ at: 2s, isolate: primary }]`,
    edits: [["1000", "1000, failoverDetector: true"]],
    // About 50 writes are sent after the partition, and the Sentinels fail over within a third of that time.
    works: (result) => metric(result, "writes.lost") < 25,
  },
  {
    text: "also `isolate` the same nodes at the same time",
    scenario: FAILOVER,
    edits: [["faults: [", "faults: [{ at: 1s, isolate: primary }, "]],
    works: (result) => metric(result, "writes.lost") > 0,
  },
  {
    text: "in which the primary hands off, use `stop`",
    scenario: `protocol: replica-set, options: { electionTimeout: 2s }, duration: 10s, workload: { rate: 10/s, from: 4s },
      faults: [{ at: 5s, restart: primary }]`,
    edits: [["restart: primary", "for: 1s, stop: primary"]],
    works: (result) => metric(result, "unavailable.writesNs") < seconds(1),
  },
  {
    text: "set idleTimeout",
    scenario: `${KAFKA}, options: { partitions: 2, window: 200ms, groupInitialRebalanceDelay: 0s }`,
    edits: [["200ms", "200ms, idleTimeout: 300ms"]],
    works: (result) => metric(result, "windows.overdue.count") === 0,
  },
  {
    text: "set `workload.retry: false`",
    scenario: `protocol: crdt-pn-counter, duration: 4s, workload: { rate: 10/s, until: 2s, keys: 1 },
      faults: [{ at: 1s, for: 1s, diskSlow: { nodes: all, by: 250ms } }], expect: { writes.lost: == 0 }`,
    edits: [["keys: 1", "keys: 1, retry: false"]],
    works: ({ metrics }) => metrics["writes.lost"] === 0,
  },
];

const wordsOf = ({ remarks = [], expectations }: RunResult): string =>
  [...remarks.map(({ text }) => text), ...expectations.map(({ detail }) => detail)].join("\n");

test.each(ADVICE)("$text", ({ text, scenario, edits, works }) => {
  const written = `{ version: 1, ${scenario} }`;
  const result = runScenario(written);
  expect(wordsOf(result)).toContain(text);
  expect(works(result)).toBe(false);
  for (const [part, replacement] of edits) {
    const followed = runScenario(written.replace(part, replacement));
    expect(wordsOf(followed), replacement).not.toContain(text);
    expect(works(followed), replacement).toBe(true);
  }
});
