# A few minutes:      splitbrain sweep experiments/pbs-table-4
# As in the paper:    splitbrain sweep experiments/pbs-table-4 --runs 20 --set experiment.stop.nth=50000
version: 2
name: Staleness and latency of partial quorums (PBS)
description: >-
  Reproduces Table 4 of Bailis et al., “Probabilistically bounded staleness for practical partial quorums” (PVLDB 5(8),
  2012), for Cassandra-style consistency levels with replication factor 3. The latency distributions are the authors'
  fits to LinkedIn's SSDs and disks and to Yammer's Riak; we fitted nothing. A client reads each key as soon as its
  write is acknowledged. latency.read.p999 and latency.write.p999 are the paper's Lr and Lw. visibility.p999 is its t,
  the time after which 99.9% of reads return the write. staleness.share is the share of stale reads.
protocol: quorum-store
nodes: 6                           # n4 to n6 store no data and only coordinate
seed: 1
duration: 10000s
disk: { sync: 0s }
workload: { from: 0s, clients: 1, think: 0s, inTurn: true, operations: { write: 1, read: 1 }, keys: { count: 1 }, network: { latency: 0s }, target: nearest, retry: false, timeout: 60s }
experiment:
  repeat: 4
  stop: { event: write.visible, nth: 25000 }
  measure: [latency.read.p999, latency.write.p999, visibility.p999, staleness.share]
  reference: pbs-2012-table-4
  vary:
    network:
      LNKD-SSD:
        latency: mix(91.22% pareto(235us 10) 8.78% exponential(602410ns))
        links: [{ from: c1, to: [n1, n2, n3], latency: 1s }]
      LNKD-DISK:
        latency: mix(91.22% pareto(235us 10) 8.78% exponential(602410ns))
        links: [{ from: c1, to: [n1, n2, n3], latency: 1s }, { from: all, to: all, messages: Put, latency: mix(38% pareto(1050us 1.51) 62% exponential(5464481ns)) }]
      YMMR:
        latency: mix(98.2% pareto(1500us 3.8) 1.8% exponential(46082949ns))
        links: [{ from: c1, to: [n1, n2, n3], latency: 1s }, { from: all, to: all, messages: Put, latency: mix(93.9% pareto(3ms 3.5) 6.1% exponential(357142857ns)) }]
    options:
      R=1 W=1: { R: 1, W: 1, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=1 W=2: { R: 1, W: 2, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=2 W=1: { R: 2, W: 1, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=2 W=2: { R: 2, W: 2, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=3 W=1: { R: 3, W: 1, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
      R=1 W=3: { R: 1, W: 3, proxies: 3, measure: true, readRepair: off, antiEntropy: 0s, handoff: 0s, patience: 60s, downAfter: 0s }
