version: 2
name: A saga compensates its steps when a service is down
description: >-
  The orchestrator n1 calls one service after the other, and the first order completes. For the second, n3 does not
  respond in time. Once it is back, the steps are compensated in reverse order, and the order fails.
protocol: outbox-saga
nodes: 3
duration: 3200ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 2s
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c1, to: n1, order: k1 }
    - { at: 1600ms, client: c1, to: n1, order: k1 }
faults:
  - { at: 1500ms, for: 1s, crash: n3 }
expect:
  invariants: true
  operations.ok: "== 1"
