version: 2
name: Why state transfer must not truncate the log before the new one arrives
description: >-
  n1 commits a write with n3, which does not hear that it is committed. n2 starts view 2, but its StartView is lost. n3
  sees a heartbeat of that view and requests its log, and n2 crashes before it can reply. n1 and n3 then form view 3,
  which keeps the write. With `--mutant transfer-truncates-first`, n3 follows the paper: it has already dropped the
  write and adopted view 2, so its empty log wins. Vanlightly found this bug with TLA+.
protocol: viewstamped
catches: transfer-truncates-first
options: { viewChangeTimeout: 200ms }
nodes: 3
duration: 2s
network: { latency: 10ms }
workload:
  clients: 2
  script:
    - { at: 160ms, client: c1, to: n1, write: k1 }
    - { at: 600ms, client: c2, to: n3, read: k1 }
faults:
  - { name: n2 misses the write and times out, at: 0s, for: 211ms, block: { from: n1, to: n2 } }
  - { name: n3 misses the commit and the view change, at: 195ms, for: 65ms, isolate: n3 }
  - { name: n1 misses StartView, at: 225ms, for: 75ms, block: { from: n2, to: n1 } }
  - { name: n2 crashes before it sends its log, when: state.requested, for: 500ms, crash: n2 }
expect:
  invariants: true
  linearizable: true
  converged: true
