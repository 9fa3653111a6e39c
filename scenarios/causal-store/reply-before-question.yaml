version: 2
name: Without causal consistency, a reply appears before its question
description: >-
  A user in Europe posts a question (k1), and one in the US reads it and replies (k2). The link from Europe to Asia is
  slow, so the reply reaches Asia first. A reader there sees the reply and then finds no question. With any dependency
  tracking, Asia hides the reply until the question has arrived.
protocol: causal-store
options: { dependencies: none }
nodes: { eu: 1, us: 1, asia: 1 }
duration: 2s
network: { latency: 500us, zones: { eu-us: 40ms, eu-asia: 600ms, us-asia: 70ms } }
workload:
  clients: 3
  at: { eu: 1, us: 1, asia: 1 }
  script:
    - { at: 100ms, client: c1, write: k1 }
    - { at: 200ms, client: c2, read: k1 }
    - { at: 250ms, client: c2, write: k2 }
    - { at: 450ms, client: c3, read: k2 }
    - { at: 500ms, client: c3, read: k1 }
expect:
  causal: false
  converged: true
