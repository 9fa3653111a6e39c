version: 2
name: A saga's refund overtakes the charge
description: >-
  Three services reserve (n2), charge (n3) and ship (n4) an order. The link to the payment service is sometimes slow, so
  the saga times out and its compensation, the refund, overtakes the charge. The service has nothing to refund,
  acknowledges the refund, and then charges the customer. A retried refund that arrives later repairs some of these
  charges. A tombstone, which records the refund, prevents all of them.
protocol: outbox-saga
options: { patience: 200ms, tombstones: false }
nodes: 4
duration: 40s
network: { latency: 1ms..5ms }
workload: { clients: 10, rate: 20/s, operations: { order: 100 }, timeout: 10s, until: 30s }
faults:
  - { name: slow link to the payment service, every: 5s, between: [1s, 30s], for: 1s, slow: { link: [n1, n3], by: 100ms..2s } }
question:
  asks: A refund arrived before its charge. Who pays?
  answer: >-
    {sagas.uncompensated.last? The customer.|Nobody, in this run.} {sagas.uncompensated.last} of
    {sagas.undone.count cancelled order|cancelled orders} stayed charged.
  change: { options.tombstones: true }
  changed: >-
    The service records each refund and rejects a charge that arrives after it. {sagas.uncompensated.last} of
    {sagas.undone.count cancelled order|cancelled orders} stayed charged.
experiment: { repeat: 5, vary: { options.patience: [200ms, 500ms, 1s, 2s] }, measure: [sagas.uncompensated.last, sagas.done.p99] }
expect:
  invariants: false
  sagas.uncompensated.last: "> 0"
