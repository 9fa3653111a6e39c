version: 2
name: ABD reads the latest write from any majority
description: >-
  n1 is down and misses a write. Then n3 crashes instead. A read asks n1 and n2, takes the newer value, and writes it
  back to both before it returns. No election is needed.
protocol: abd
nodes: 3
duration: 2400ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  script:
    - { at: 1100ms, client: c2, write: k1, value: 1 }
    - { at: 2s, client: c1, read: k1, returns: 1 }
faults:
  - { at: 1s, for: 500ms, crash: n1 }
  - { at: 1800ms, crash: n3 }
expect:
  invariants: true
  linearizable: true
