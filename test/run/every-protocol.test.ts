/** The README's workload and fault, with each bundled protocol. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { seconds } from "../../sim/kernel/time.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { bundledContext } from "../scenario/bundled.ts";
import { mistakesIn } from "../scenario/support.ts";
import { testedProtocols } from "../registry.ts";
import { isNightly, slow } from "../cases.ts";

/** The README's fault lasts 60 s. CI shortens it, though not below the longest failover. */
const FAULT_S = isNightly ? 60 : 20;

const textOf = (protocol: string, target: string, version = 2): string => `version: ${version}
protocol: ${protocol}
workload: { rate: 10/s }
faults: [{ at: 10s, for: ${FAULT_S}s, isolate: ${target} }]
`;

/** A preset declares that it has no leader. Any other protocol without one reports that the fault hit no node. */
const REFUSED: Readonly<Record<string, RegExp>> = { cassandra: /there is no node `primary`/ };

const WITH_LEADER = `raft etcd multi-paxos viewstamped hotstuff replica-set mongodb primary-backup primary-backup-kv
  patroni redis-sentinel kafka sharded-transactions`.split(/\s+/);

test.each(Object.keys(protocols))("%s accepts the README's lines in both versions, or says why not", (name) => {
  for (const version of [1, 2]) {
    const errors = mistakesIn(textOf(name, "primary", version), bundledContext).map(({ message }) => message);
    expect(errors).toEqual(name in REFUSED ? [expect.stringMatching(REFUSED[name]!)] : []);
  }
});

test.each(testedProtocols)("%s is ready for its clients, and outlasts the fault", slow, (name) => {
  const hasLeader = WITH_LEADER.includes(name);
  const scenario = parseScenario(textOf(name, hasLeader ? "primary" : "random"), bundledContext);
  const { result, history } = run(scenario, { isClientsOnly: true });
  expect(result.faults).toMatchObject([{ did: true, fromNs: seconds(10), untilNs: seconds(10 + FAULT_S) }]);
  expect(scenario.world.workload.until).toBeGreaterThanOrEqual(seconds(20 + FAULT_S));
  expect(result.outages?.filter(({ fromNs }) => fromNs < seconds(9))).toEqual([]);
  if (history.length > 0)
    expect(history.findLast(({ type }) => type === "ok")!.time).toBeGreaterThan(seconds(15 + FAULT_S));
  const failoverNs = result.metrics["failover.timeNs"];
  if (hasLeader) expect(failoverNs).toBeLessThan(seconds(FAULT_S));
  else expect(failoverNs).toBeNull();
});
