version: 2
name: Client retries make a G-Counter overcount
description: >-
  Merging replicas is idempotent, but an increment is not. When a response is lost, the client retries on another node,
  which counts the increment again. The replicas converge on a total that is too high. A set of visit IDs would avoid
  the duplicates, because adding an element is idempotent.
protocol: crdt-g-counter
nodes: 3
seed: 1
duration: 8s
network: { latency: 1ms..5ms }
workload:
  from: 0s
  clients: 3
  rate: 60/s
  keys: { count: 1 }
  operations: { increment: 100 }
  network: { loss: 5% }
  until: 4s
  final: { after: 2s }
expect:
  invariants: true
  converged: { within: 1s }
  eventual: false
