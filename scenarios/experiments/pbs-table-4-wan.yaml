# As in the paper:    splitbrain sweep experiments/pbs-table-4-wan --runs 20 --set experiment.stop.nth=50000
version: 2
name: Staleness and latency of partial quorums across data centres (PBS)
description: >-
  The WAN column of experiments/pbs-table-4. There is one replica in each of three data centres that are 75 ms apart,
  and each request is coordinated in a random data centre. Latencies within a data centre follow the authors' fit to
  LinkedIn's disks.
protocol: quorum-store
nodes: 6                           # n4 to n6 store no data and only coordinate
seed: 1
duration: 20000s                   # 50,000 writes and reads take up to 15,500s
network:
  latency: mix(91.22% pareto(235us 10) 8.78% exponential(602410ns))
  links: [{ from: c1, to: [n1, n2, n3], latency: 1s }, { from: all, to: all, messages: Put, latency: mix(38% pareto(1050us 1.51) 62% exponential(5464481ns)) }]
faults:
  - { at: 0s, slow: { link: [n4, [n2, n3]], by: 75ms } }
  - { at: 0s, slow: { link: [n5, [n1, n3]], by: 75ms } }
  - { at: 0s, slow: { link: [n6, [n1, n2]], by: 75ms } }
disk: { sync: 0s }
workload: { from: 0s, clients: 1, think: 0s, inTurn: true, operations: { write: 1, read: 1 }, keys: { count: 1 }, network: { latency: 0s }, target: nearest, retry: false, timeout: 60s }
experiment:
  repeat: 4
  stop: { event: write.visible, nth: 25000 }
  measure: [latency.read.p999, latency.write.p999, visibility.p999, staleness.share]
  reference: pbs-2012-table-4-wan
  vary:
    options:
      R=1 W=1: { R: 1, W: 1, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=1 W=2: { R: 1, W: 2, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=2 W=1: { R: 2, W: 1, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=2 W=2: { R: 2, W: 2, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=3 W=1: { R: 3, W: 1, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=1 W=3: { R: 1, W: 3, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
