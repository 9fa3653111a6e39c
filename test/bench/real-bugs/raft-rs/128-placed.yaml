# A follower loses power after it has acknowledged entries.
version: 1
services:
  kv: { count: 3, command: exec bin/kv-$VERSION, env: { VERSION: 0.7.0 } }
test: ./test.js
invariants: raft
duration: 14s
workload: { clients: 3, rate: 20/s, keys: { count: 3 }, operations: { read: 40, write: 60 }, until: 7s }
expect: { linearizable: true, process.defects: "== 0" }
faults:
  - { at: 2s, for: 300ms, crash: follower }
