version: 2
name: ZooKeeper's reads are linearizable
services:
  zookeeper: { count: 3, command: [sh, start.sh], env: { JARS_DIR: /usr/share/java } }
test: ./test.js
duration: 8s
workload: { clients: 3, rate: 20/s, keys: { count: 1 }, operations: { read: 50, write: 50 }, until: 5s }
faults:
  - { at: 1s, for: 1500ms, isolate: follower }
expect: { linearizable: true }
