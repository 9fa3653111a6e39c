version: 2
name: A new Paxos leader finishes its predecessor's slots
description: >-
  The leader crashes with proposals in flight. Its successor runs phase 1 once for all open slots, proposes again the
  values that the acceptors report, and then serves clients. Later that leader is partitioned. The history stays
  linearizable, and both former leaders catch up.
protocol: multi-paxos
nodes: 5
seed: 1
duration: 6s
network: { latency: uniform(2ms 10ms), loss: 1% }
workload: { clients: 4, rate: 80/s, keys: { count: 3 }, operations: { read: 30, write: 50, cas: 20 }, from: 500ms, until: 5s }
faults:
  - { when: entry.committed, nth: 50, for: 1s, crash: leader }
  - { at: 3s, for: 1s, isolate: leader }
expect:
  invariants: true
  linearizable: true
  converged: true
  slots.recovered.max: ">= 1"
