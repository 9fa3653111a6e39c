version: 1
services:
  kv: { count: 3, command: exec bin/kv-$VERSION, env: { VERSION: 0.7.0 } }
test: ./test.js
invariants: raft
duration: 30s
workload:
  clients: 3
  rate: 20/s
  keys: { count: 3 }
  operations: { read: 40, write: 60 }
  until: 10s
  final: { after: 1s }
expect: { linearizable: true, process.defects: "== 0" }
