version: 2
name: Chain replication replaces a crashed head
description: >-
  A write passes from the head to the tail, which acknowledges it and serves reads. When the head crashes, the next
  write waits until the controllers have removed it from the chain.
protocol: chain
roles: { controller: 3, server: 3 }
duration: 3500ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 2s
  script:
    - { at: 1s, client: c1, write: k1, value: 1 }
    - { at: 1500ms, client: c2, write: k1, value: 2 }
    - { at: 3100ms, client: c3, read: k1, returns: 2 }
faults:
  - { at: 1400ms, crash: server-1 }
expect:
  invariants: true
  linearizable: true
  writes.lost: "== 0"
