version: 2
name: hashicorp/raft keeps Raft's safety properties
services:
  kv: { count: 3, command: [./kv] }
test: ./test.js
invariants: raft
# A leader waits up to 10 s before it retries a follower, so `check` gets longer than that.
duration: 18s
workload: { clients: 3, rate: 30/s, keys: { count: 2 }, operations: { read: 50, write: 50 }, until: 5s }
faults:
  - { at: 1s, for: 2s, isolate: leader }
  - { at: 4500ms, action: follower, run: transfer }
expect: { linearizable: true }
