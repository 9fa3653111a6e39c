version: 1
name: One partition of a site does not learn the stable time
protocol: causal-store
options: { dependencies: scalar }
nodes: { eu: 2, us: 2 }
duration: 1s
network: { latency: 500us, zones: { eu-us: 40ms } }
workload:
  clients: 2
  at: { eu: 1, us: 1 }
  script:
    - { at: 100ms, client: c1, write: k2 }
    - { at: 150ms, client: c1, write: k1 }
    - { at: 400ms, client: c2, read: k1 }
    - { at: 450ms, client: c2, read: k2 }
faults:
  - { at: 50ms, for: 600ms, block: { from: us-1, to: us-2 } }
expect: { causalConvergence: true }
