version: 1
name: Each primary is partitioned with one backup, on a slow, lossy network
protocol: viewstamped
options: { viewChangeTimeout: 40ms..70ms, heartbeat: 15ms }
nodes: 5
duration: 2s
network: { latency: lognormal(2ms 30ms), loss: 5%, duplicate: 10% }
workload: { clients: 5, rate: 100/s, keys: { count: 1 }, target: any, retry: { after: 20ms }, timeout: 400ms }
faults:
  - { every: 200ms, between: [100ms, 1800ms], for: 190ms, partition: [[leader, random], rest] }
expect: { invariants: true, linearizable: true }
