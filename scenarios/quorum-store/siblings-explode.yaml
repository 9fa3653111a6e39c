version: 2
name: Sibling explosion without dotted version vectors
description: >-
  Twelve clients keep reading a shopping cart and writing it back. With one version vector per key, as in Dynamo and
  early Riak, a concurrent write cannot replace even the siblings that its client has read, so their number keeps
  growing. With dotted version vectors (`--set options.contexts=dotted`), only truly concurrent writes remain as
  siblings.
protocol: quorum-store-siblings
options: { contexts: whole }
nodes: 3
duration: 4s
network: { latency: 1ms..10ms }
workload: { from: 0s, clients: 12, think: 5ms..30ms, keys: { count: 1 }, operations: { read: 1, replace: 1 }, until: 3s }
expect:
  invariants: true
  siblings.max: "> 200"
