version: 2
protocol: gossip-rumours
options: { readYourWrites: true }
nodes: 3
duration: 3s
workload:
  script:
    - { at: 1s, client: c1, write: k1, value: 1, to: n1 }
    - { at: 1.2s, client: c1, write: k1, value: 2, to: n1 }
    - { at: 2s, client: c1, read: k1, to: n1 }
timing:
  - { at: 1s, for: 50ms, node: c1, message: write, to: n1, takes: 1ms, duplicate: 500ms }
expect: { readYourWrites: true }
