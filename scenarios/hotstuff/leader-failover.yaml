version: 2
name: HotStuff replaces a crashed leader
description: >-
  The leader crashes. The other three replicas time out on their pending commands, and send their highest certificates
  to the next leader, which extends the highest. The old leader fetches the missing blocks when it restarts.
protocol: hotstuff
nodes: 4
seed: 1
duration: 4s
network: { latency: uniform(2ms 6ms) }
workload: { from: 0s, clients: 3, rate: 20/s, keys: { count: 2 }, until: 3s }
faults:
  - { at: 1s, for: 1s, crash: leader }
expect:
  invariants: true
  linearizable: true
  converged: { within: 1s }
  unavailable.longest: "< 500ms"
