version: 2
name: A workflow resumes from its history after its worker crashes
description: >-
  The server records each completed step. The worker crashes during the second step, which times out and is retried
  after the restart. The first step is in the history, so it does not run again.
protocol: workflow
nodes: [server, worker]
options:
  steps:
    charge: { duration: 300ms, startToClose: 1s }
    ship: { duration: 500ms, startToClose: 1s }
duration: 5s
network: { latency: 15ms..20ms }
workload:
  clients: 1
  script:
    - { at: 1s, client: c1, start: k1 }
faults:
  - { at: 1700ms, for: 500ms, crash: worker }
expect:
  invariants: true
  work.workflows.completed: "== 1"
  work.workflows.lost: "== 0"
