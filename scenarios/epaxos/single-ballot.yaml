version: 2
name: Why EPaxos must keep the promised and the accepted ballot apart
description: >-
  Two writes conflict, and n1 is partitioned just after it has accepted its own, n1.1, in ballot 0. n2 and n3 recover
  n1.1 as a no-op in ballot 2, but only n2 learns that it is committed. Meanwhile n1's attempts at recovery raise its
  promised ballot to 4. When n1 reaches n3, the no-op wins and n1 proposes the write again. With `--mutant
  single-ballot`, the bug that Sutra found in the original protocol, n1's old vote seems to be from ballot 4, and n1.1
  commits with a second value.
protocol: epaxos
catches: single-ballot
options: { recoveryTimeout: 300ms }
nodes: 3
duration: 4s
network: { latency: 10ms }
workload:
  clients: 2
  retry: false
  timeout: 2500ms
  script:
    - { at: 100ms, client: c1, to: n1, write: k1 }
    - { at: 100ms, client: c2, to: n2, write: k1 }
    - { at: 2800ms, client: c2, to: n2, read: k1 }
faults:
  - { name: n3 misses both writes, at: 100ms, for: 35ms, isolate: n3 }
  - { name: only n1 accepts its write, at: 135ms, for: 1800ms, isolate: n1 }
  - { name: only n2 learns of the no-op, when: recovery.completed, for: 2s, isolate: n2 }
  - { name: n3 is down until n1 returns, when: recovery.completed, for: 1450ms, crash: n3 }
expect:
  invariants: true
  linearizable: true
  converged: true
