version: 2
name: Load ramps up until the leader is saturated
description: >-
  The request rate rises linearly from 100 to 1,500 per second. Latency grows as the leader's CPU approaches saturation,
  and then its inbox overflows and sheds requests. A retry budget keeps retries from adding much load, so the cluster
  recovers as soon as the rate falls.
protocol: raft
nodes: 3
seed: 1
duration: 12s
network: { latency: uniform(500us 1500us) }
disk: { sync: 200us }
cpu: { perMessage: 400us, inbox: 100 }
workload:
  clients: 20
  rate:
    - { for: 1s, rate: 100/s }
    - { for: 5s, rate: 100/s..1500/s }
    - { for: 1s, rate: 1500/s }
    - { rate: 100/s }
  keys: { count: 100, distribution: uniform }
  operations: { read: 50, write: 50 }
  target: leader
  retry: { after: 100ms, budget: 10% }
  from: 1s
  until: 11s
expect:
  invariants: true
  linearizable: true
  availability: ">= 95%"
  latency.p50: "> 20ms"
  messages.shed: "> 100"
