version: 1
services:
  kv: { count: 3, command: exec bin/kv-$VERSION, env: { VERSION: 0.7.0 } }
test: ./test.js
invariants: raft
duration: 22s
workload:
  clients: 3
  rate: 10/s
  keys: { count: 3 }
  operations: { read: 25, write: 75 }
  until: 10s
  final: { after: 1s }
expect: { linearizable: true, process.defects: "== 0" }
