version: 1
name: Recoveries duel on a slow, lossy network, and clients give up early
protocol: epaxos
options: { recoveryTimeout: 15ms..60ms, retransmitTimeout: 20ms }
nodes: 3
duration: 2500ms
network: { latency: lognormal(4ms 60ms), loss: 10%, duplicate: 10% }
workload:
  { clients: 2, rate: 80/s, keys: { count: 3 }, operations: { read: 1, write: 3 }, timeout: 60ms, until: 1500ms }
expect: { invariants: true, linearizable: true, converged: true }
