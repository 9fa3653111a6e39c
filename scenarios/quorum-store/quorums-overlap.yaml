version: 2
name: R + W > N is not enough for linearizability
description: >-
  With replication factor 3 and quorum reads and writes, every read sees every completed write. But while a write is in
  flight, one read can return the new value and a later read the old one. Clocks are perfect and nothing fails. With
  blocking read repair, as in Cassandra (`--set options.readRepair=blocking`), this run is linearizable.
protocol: quorum-store
options: { N: 3, R: 2, W: 2, readRepair: background }
nodes: 5
duration: 6s
network: { latency: mix(80% 1ms..3ms 20% 20ms..100ms) }
workload: { from: 0s, clients: 8, rate: 400/s, keys: { count: 5 }, operations: { read: 80, write: 20 }, retry: false, until: 5s }
expect:
  invariants: true
  linearizable: false
  availability: "== 100%"
