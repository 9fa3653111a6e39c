version: 1
name: A reply reaches a third site before the write that it answers
protocol: causal-store
options: { dependencies: vector }
nodes: { eu: 1, us: 1, asia: 1 }
duration: 1s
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
expect: { causalConvergence: true }
