version: 2
name: A new ZooKeeper server restarts after a power cut
services:
  zookeeper: { count: 3, command: [sh, start.sh], env: { JARS_DIR: /usr/share/java } }
test: ./sync.js
duration: 4s
workload: { clients: 1, rate: 10/s, keys: { count: 1 }, operations: { read: 50, write: 50 }, until: 3s }
# A server syncs its log, but not its first snapshot, which Linux writes back only after 30 s.
bootFiles: unsynced
faults:
  - { at: 1s, for: 1s, crash: follower }
expect: { linearizable: true, process.crashes: "== 0" }
