version: 2
name: Reusing a replica ID after a disk loss loses increments
description: >-
  A G-Counter node loses its disk, restarts with its old replica ID, and is isolated for one second. Its count starts
  again from zero, below the count that its peers have for that ID, so the merge discards its new increments. The fix is
  a new replica ID after each disk loss, which is what the protocol does without the mutant old-identity.
protocol: crdt-g-counter
options: { mutant: old-identity }
nodes: 3
seed: 1
duration: 8s
network: { latency: 1ms..5ms }
workload:
  from: 0s
  clients: 3
  rate: [{ for: 2500ms, rate: 60/s }, { for: 600ms, rate: 0/s }, { rate: 60/s }]
  keys: { count: 1 }
  operations: { increment: 100 }
  until: 4500ms
  final: { after: 2s }
faults:
  - { name: n1 loses its disk, at: 3s, for: 100ms, crash: n1, lose: disk }
  - { name: n1 is isolated, at: 3s, for: 1s, isolate: n1 }
expect:
  invariants: false
  eventual: false
