/** A Raft run that is long enough to have outlines. All that goes wrong in it does so after the blocks that have none. */
import { run } from "../runs.ts";
import { parse } from "../determinism/scenarios.ts";

const SCENARIO = `
version: 2
protocol: raft
nodes: 5
duration: 10s
network: { latency: 500us..1500us, duplicate: 1%, loss: 0.5% }
cpu: { perMessage: 10us }
workload: { clients: 5, rate: 2000/s, keys: { count: 200 }, operations: { read: 4, write: 5, cas: 1 } }
faults:
  - { at: 5s, for: 1s, isolate: leader }
  - { at: 7s, for: 500ms, crash: leader }
  - { at: 8s, for: 300ms, pause: follower }
expect: { invariants: true }
`;

let bytes: Buffer | undefined;

export function longRun(): Uint8Array {
  if (bytes === undefined) {
    const chunks: Uint8Array[] = [];
    run(parse(SCENARIO), { write: (chunk) => void chunks.push(chunk) });
    bytes = Buffer.concat(chunks);
  }
  return bytes;
}
