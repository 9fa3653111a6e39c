# With an enable-wins flag:  splitbrain run crdt/kill-switch --set protocol=crdt-ew-flag
version: 2
name: A disable-wins flag keeps a kill switch off
description: >-
  During a partition, an operator disables a faulty feature in one data centre while a routine job enables it in the
  other. The two updates are concurrent. With a disable-wins flag, the feature is off everywhere after the merge.
protocol: crdt-dw-flag
nodes: [eu, us]
seed: 1
duration: 5s
network: { latency: 40ms }
workload:
  clients: 2
  script:
    - { at: 100ms, client: c1, enable: checkout, to: eu }
    - { at: 1200ms, client: c1, disable: checkout, to: eu }
    - { at: 1400ms, client: c2, enable: checkout, to: us }
    - { at: 3s, client: c1, read: checkout, to: eu }
    - { at: 3s, client: c2, read: checkout, to: us }
  until: 3100ms
faults:
  - { name: the data centres are partitioned, at: 1s, for: 1s, partition: [eu, us] }
expect:
  invariants: true
  converged: { within: 500ms }
  flag.on.max: "== 0"
