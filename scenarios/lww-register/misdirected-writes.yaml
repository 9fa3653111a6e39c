version: 2
name: Gossip repairs misdirected disk writes
description: >-
  For 5 s, the disk writes of two nodes land in the wrong place. Checksums do not detect this, because the old data is
  intact. After a power failure, both nodes restart with data that is 5 s old. The other replicas have every write by
  then, so gossip restores it and all converge.
protocol: lww-register
nodes: 5
seed: 1
duration: 12s
network: { latency: lognormal(1ms 8ms), loss: 1% }
disk: { sync: lognormal(1ms 10ms), write: 20us }
workload:
  clients: 3
  rate: 80/s
  keys: { count: 6, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 8s
faults:
  - { name: disk writes are misdirected, at: 4s, for: 5s, misdirected: [n1, n3] }
  - { name: power failure, at: 9s, for: 300ms, crash: [n1, n3] }
expect:
  invariants: true
  converged: { within: 2s }
