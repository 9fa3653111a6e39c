version: 2
name: Reading from any server of a chain returns stale values
description: >-
  With `reads: any`, every server serves reads, which spreads the load and skips the check with the controllers. An
  update reaches the head first and the tail last, so a client can read a new value from one server and then the old
  value from another. No write is lost, and the servers converge.
protocol: chain
options: { reads: any }
roles: { controller: 3, server: 5 }
duration: 6s
network: { latency: uniform(1ms 20ms) }
workload: { from: 0s, clients: 4, rate: 200/s, keys: { count: 1 }, until: 4s }
expect:
  invariants: true
  linearizable: false
  monotonicReads: false
  converged: { within: 1s }
