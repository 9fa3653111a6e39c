version: 2
name: A causal store hides an effect until its cause arrives
description: >-
  n1's messages do not reach n3. c1 writes a question (k1); c2 reads it and writes an answer (k2). n3 receives the
  answer, but hides it until the question arrives. Its reads are stale, but never out of causal order.
protocol: causal-store
nodes: 3
duration: 3800ms
network:
  latency: 15ms..20ms
  links:
    - { from: [c1, n1], to: [c1, n1], latency: 5ms }
    - { from: [c2, n2], to: [c2, n2], latency: 5ms }
    - { from: [c3, n3], to: [c3, n3], latency: 5ms }
workload:
  clients: 3
  script:
    - { at: 1100ms, client: c1, write: k1, value: question }
    - { at: 1400ms, client: c2, read: k1, returns: question }
    - { at: 1600ms, client: c2, write: k2, value: answer }
    - { at: 2s, client: c3, read: k2, returns: null }
    - { at: 3200ms, client: c3, read: k2, returns: answer }
faults:
  - { at: 1s, for: 1300ms, block: { from: n1, to: n3 } }
expect:
  invariants: true
  causalConvergence: true
  linearizable: false
  writes.lost: "== 0"
  converged: { within: 500ms }
