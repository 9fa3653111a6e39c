# The leader learns of a lagging candidate's vote from a rejected append, before the vote request arrives.
version: 1
services:
  kv:
    count: 3
    command: exec bin/kv-$VERSION
    env: { VERSION: 0.9.26, SNAPSHOT_CHUNK_BYTES: "16", GUARD_PURGE: "on" }
test: ./test.js
invariants: raft
duration: 14s
workload: { clients: 3, rate: 20/s, keys: { count: 3 }, operations: { read: 40, write: 60 }, until: 7s }
expect: { linearizable: true, process.defects: "== 0" }
faults:
  - { at: 1s, for: 900ms, isolate: kv-3 }
  - { at: 1700ms, for: 500ms, diskStall: kv-3 }
  - { at: 1750ms, action: kv-3, run: transfer }
  - { at: 2195ms, for: 20ms, pause: kv-1 }
