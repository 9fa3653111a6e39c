version: 2
name: How many versions behind a partial quorum read is (k-staleness)
description: >-
  Each write reaches only W of three replicas, and each read contacts R, both chosen at random. This is the model behind
  the formula of Bailis et al. (PVLDB 5(8), 2012, section 3.1): the probability of missing the last k versions is the
  k-th power of the probability that two quorums do not overlap. Cassandra does better, because it sends each write to
  all replicas.
protocol: quorum-store
nodes: 4                           # n4 stores no data and only coordinates
seed: 1
duration: 60s
network: { latency: 1ms }
disk: { sync: 0s }
workload: { from: 0s, clients: 1, rate: 200/s, arrivals: regular, inTurn: true, operations: { write: 1, read: 1 }, keys: { count: 1 }, network: { latency: 0s }, retry: false }
experiment:
  repeat: 10
  measure: [staleness.share, staleness.behind2, staleness.behind3, staleness.behind5, staleness.behind10]
  reference: k-staleness
  vary:
    options:
      R=1 W=1: { R: 1, W: 1, ask: enough, proxies: 1, readRepair: off, antiEntropy: 0s, handoff: 0s }
      R=1 W=2: { R: 1, W: 2, ask: enough, proxies: 1, readRepair: off, antiEntropy: 0s, handoff: 0s }
      R=2 W=1: { R: 2, W: 1, ask: enough, proxies: 1, readRepair: off, antiEntropy: 0s, handoff: 0s }
