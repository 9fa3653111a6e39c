version: 2
name: Prepared participants wait for a crashed coordinator
description: >-
  The first write commits, because both participants vote yes. During the second, the coordinator crashes before their
  votes arrive. They may not decide alone, so k1 stays locked. Restart n1 to release it.
protocol: two-phase-commit
nodes: 3
duration: 2500ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c1, to: n1, write: k1, value: 1 }
    - { at: 1300ms, client: c1, to: n1, read: k1, returns: 1 }
    - { at: 1600ms, client: c1, to: n1, write: k1, value: 2 }
faults:
  - { at: 1630ms, crash: n1 }
expect:
  invariants: true
  linearizable: true
  operations.ok: "== 2"
