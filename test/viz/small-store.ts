/** A scenario that is over in a moment, and with some seeds reads what is out of date. */
export const smallStore = (seed: number): string => `version: 2
name: A small store
protocol: raft
options: { mutant: local-reads }
nodes: 3
seed: ${seed}
duration: 2s
workload: { clients: 3, rate: 40/s, keys: { count: 2 }, target: any, from: 0s, until: 1800ms }
faults:
  - { at: 900ms, for: 300ms, isolate: leader }
expect: { linearizable: true }
`;
