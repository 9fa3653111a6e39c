version: 1
name: Sessions that mostly read move between a current and a lagging secondary
protocol: replica-set
options: { readConcern: majority, readPreference: secondary, causalConsistency: true }
nodes: 3
duration: 1500ms
workload: { clients: 3, think: 1ms..20ms, keys: { count: 1 }, operations: { read: 5, write: 1 }, from: 100ms, until: 1s }
faults:
  - { at: 100ms, slow: { link: [n1, n3], by: 100ms } }
expect: { monotonicReads: true }
