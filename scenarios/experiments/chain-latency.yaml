version: 2
name: "Chain replication: latency of an update and of a query"
description: >-
  Section 5.1 of van Renesse and Schneider, “Chain replication for supporting high throughput and availability” (OSDI
  2004), with one client and the paper's parameters. An update passes through all three servers and takes 94 ms. A query
  goes only to the tail and takes 7 ms.
protocol: chain
options: { confirm: false }        # as in the paper, which assumes fail-stop servers
roles: { controller: 3, server: 3 }
seed: 1
duration: 12s
network: { latency: 1ms }
disk: { sync: 0s }
cpu: { perMessage: 0s, messages: { Write: 50ms, Forward: 20ms, Read: 5ms } }
workload: { clients: 1, think: 0s, from: 1s, until: 11s }
experiment:
  repeat: 5
  vary:
    workload.operations:
      an update: { write: 100 }
      a query: { read: 100 }
  measure: [latency.p50, latency.max]
  reference: osdi-2004-chain
