/** For tests that loop over the registry: the protocols of this tier, and one shared run of each. */
import { protocols } from "../protocols/index.ts";
import { readTrace } from "../sim/trace/decode.ts";
import { traceOf } from "../viz/workerRun.ts";
import { isNightly } from "./cases.ts";

/** One of each family, the sibling store and a preset. house/tiers.test.ts requires every family. */
export const REPRESENTATIVES = `raft multi-paxos epaxos viewstamped hotstuff abd chain primary-backup-kv replica-set
  lww-register quorum-store quorum-store-siblings causal-store crdt-or-set gossip-swim two-phase-commit
  sharded-transactions kafka work-queue outbox workflow etcd`.split(/\s+/);

export const isTested = (protocol: string): boolean => isNightly || REPRESENTATIVES.includes(protocol);

/** The representatives in CI, and the whole registry in the nightly. */
export const testedProtocols = Object.keys(protocols).filter(isTested);

const traces = new Map<string, Promise<ArrayBuffer>>();

/** A scenario's trace, as the viewer's worker records it. The files of one test process simulate each text once. */
export async function sharedTrace(source: string) {
  if (!traces.has(source))
    traces.set(source, traceOf({ type: "run", scenario: "test", source, seed: undefined }, () => {}).arrayBuffer());
  return readTrace(new Uint8Array(await traces.get(source)!));
}

/** A short run with a partition, which every protocol accepts. */
export const ordinaryScenario = (protocol: string): string => `version: 2
protocol: ${protocol}
duration: 900ms
workload: { rate: 40/s }
faults: [{ at: 400ms, for: 300ms, isolate: random }]`;
