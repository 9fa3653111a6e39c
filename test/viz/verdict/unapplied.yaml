version: 2
description: n2 restarts with a write in its log, and reads before it has applied it.
protocol: raft
options: { mutant: local-reads }
nodes: 3
seed: 73820
duration: 4.4s
network: { latency: 1ms }
workload:
  clients: 1
  target: any
  timeout: 1s
  retry: { after: 46ms, backoff: 11ms, max: 151ms }
  script:
    - { at: 3.038s, client: c1, write: k1, to: n2 }
    - { at: 3.37s, client: c1, read: k1, to: n2 }
faults:
  - { at: 1s, for: 500ms, pause: [ n1, n3 ] }
  - { at: 2.65s, for: 500ms, isolate: n1 }
  - { at: 3.044s, for: 100ms, crash: n2 }
timing:
  - { at: 2.946s, for: 337ms, node: n2, timer: election, takes: 168ms }
  - { at: 3.118s, for: 1.354s, node: n3, timer: election, takes: 266ms }
expect: { linearizable: true }
