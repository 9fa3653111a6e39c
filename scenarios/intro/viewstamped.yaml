version: 2
name: Viewstamped Replication recovers a log from its peers
description: >-
  The primary crashes and loses its log, which is only in memory. The backups change to the next view, whose primary is
  the next node in order. n1 restarts, and fetches the log before it takes part again.
protocol: viewstamped
nodes: 3
duration: 3500ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c1, to: n1, write: k1, value: 1 }
    - { at: 2200ms, client: c2, to: n2, write: k1, value: 2 }
    - { at: 3200ms, client: c1, to: n1, read: k1, returns: 2 }
faults:
  - { at: 1300ms, for: 1300ms, crash: n1 }
expect:
  invariants: true
  linearizable: true
  writes.lost: "== 0"
