version: 2
name: ABD stays linearizable through crashes without a leader
description: >-
  Clients send each request to all five nodes and continue when three respond. There is no leader election, so two
  crashed nodes cause no outage. If a client crashes during a write, a later read that sees the value completes the
  write. Acknowledged writes survive a power failure of the whole cluster.
protocol: abd
nodes: 5
duration: 8s
network: { latency: exponential(4ms), loss: 1% }
workload: { clients: 4, rate: 300/s, keys: { count: 2 }, until: 7s }
faults:
  - { at: 1s, for: 2s, crash: minority }
  - { at: 4s, for: 200ms, crash: c2 }
  - { at: 5s, for: 100ms, crash: all, name: the power fails }
expect:
  linearizable: true
  progress: { within: 1s }
  availability: ">= 99%"
