# A follower restarts between two chunks of a snapshot.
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
  - { at: 1s, for: 3s, kill: kv-3 }
  - { when: logged(receiving a snapshot), between: [4s, 5s], after: 8ms, for: 100ms, kill: emitter }
