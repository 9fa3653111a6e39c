version: 2
name: The load at which a retry storm becomes permanent
description: >-
  A service with a capacity of 300 queries per second and an unbounded queue pauses for 10 seconds. Clients retry once
  after 1 second, which doubles the load. Below 150 queries per second the backlog drains, ever more slowly as the rate
  approaches 150. Above that the service never recovers. The setup follows Bronson et al. (HotOS 2021), but the
  reference values come from our own queueing formula, not from the paper.
protocol: lww-register
nodes: 1
duration: 100s
network: { latency: 1ms }
cpu: { perMessage: exponential(3333us), inbox: 1000000 }
workload:
  from: 0s
  clients: 50
  rate: 60/s
  keys: { count: 1 }
  operations: { read: 100 }
  timeout: 2s
  retry: { after: 1s, backoff: 0ms, attempts: 2 }
  until: 99s
faults:
  - { at: 5s, for: 10s, pause: n1 }
experiment:
  repeat: 10
  vary: { workload.rate: [60/s, 80/s, 100/s, 120/s, 130/s, 160/s, 200/s] }
  measure: [unavailable.longest, availability]
  plot: [{ line: unavailable.longest, by: workload.rate }, { line: availability, by: workload.rate }]
  reference: retry-storm
expect: { invariants: true, progress: off }
