version: 2
name: A read after `sync` is linearizable while ZooKeeper has two leaders
services:
  zookeeper: { count: 3, command: [sh, start.sh], env: { JARS_DIR: /usr/share/java } }
test: ./sync.js
duration: 8s
# The first leader is zookeeper-3. A write that waits there would hold up its `sync`.
workload:
  clients: 2
  script:
    - { at: 500ms, client: c1, write: k1, to: zookeeper-3 }
    - { at: 2s, client: c2, write: k1, to: zookeeper-2 }
    - { at: 2300ms, client: c1, read: k1, to: zookeeper-3 }
# The restarted followers elect a leader before the old one gives up.
faults:
  - { at: 1s, for: 3s, isolate: leader }
  - { at: 1s, for: 10ms, kill: followers }
expect: { linearizable: true }
