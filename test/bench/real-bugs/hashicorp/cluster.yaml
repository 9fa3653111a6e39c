# A leader waits up to 10 s before it retries a follower, so `check` gets longer than that.
version: 1
services:
  kv: { count: 3, command: exec bin/kv-$VERSION, env: { VERSION: v1.8.0, FASTPATH: "off", LIMIT_INSTALLS: "1" } }
test: ./test.js
invariants: raft
duration: 26s
workload:
  clients: 3
  rate: 10/s
  keys: { count: 2 }
  operations: { read: 50, write: 50 }
  until: 10s
  final: { after: 200ms }
expect: { linearizable: true, recovers: { within: 15s } }
