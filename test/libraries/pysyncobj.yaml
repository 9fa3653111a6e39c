version: 1
name: PySyncObj keeps acknowledged writes when its processes restart
services:
  store: { count: 3, command: [/usr/bin/python3, pysyncobj-node.py] }
test: ./pysyncobj.js
duration: 26s
workload: { clients: 2, rate: 4/s, keys: { count: 1 }, operations: { add: 80, read: 20 }, until: 20s }
# It never syncs its journal, so a `crash` would end the hunt sooner.
faults: [{ random: { kinds: [kill, isolate], intensity: 60% } }]
expect: { writes.lost: "== 0", converged: true }
