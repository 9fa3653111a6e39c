# https://github.com/hashicorp/raft/issues/697: an isolated leader accepts a burst of writes, so its log ends after its
# successor's snapshot. Installing that snapshot keeps the conflicting entries, and the leader sends it again.
version: 2
name: A deposed leader catches up from a snapshot
services:
  kv: { count: 3, command: [./kv] }
test: ./test.js
invariants: raft
duration: 9s
workload:
  clients: 3
  rate: [{ for: 500ms, rate: 10/s }, { for: 100ms, rate: 600/s }, { for: 3s, rate: 8/s }]
  operations: { write: 100 }
  until: 3600ms
faults:
  - { at: 500ms, for: 3s, isolate: leader }
  - { at: 3s, action: leader, run: snapshot }
expect: { linearizable: true }
