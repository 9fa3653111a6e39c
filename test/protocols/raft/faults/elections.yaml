version: 1
protocol: raft
options: { electionTimeout: 100ms..120ms }
nodes: 5
duration: 6s
network: { latency: uniform(2ms 100ms), duplicate: 30% }
disk: { sync: 500us }
workload: { clients: 1, rate: 5/s, until: 6s }
faults:
  - { every: 100ms..200ms, between: [0s, 6s], restart: random(3) }
  - { every: 300ms..500ms, between: [0s, 6s], for: 200ms, isolate: leader }
expect: { invariants: true }
