# Table and plots:     splitbrain sweep experiments/consistency-levels
# One of the levels:   splitbrain view experiments/consistency-levels --set experiment.cell=causal
version: 2
name: Five consistency levels in three regions
description: >-
  The same workload runs on one server in each of three regions, at each level from linearizable down to eventual. For three
  of its twelve seconds a replication link is congested, and for another three Asia is partitioned together with its clients. At
  the causal and session levels each region accepts writes. The others have a primary in Europe.
protocol: replica-set
nodes: { eu: 1, us: 1, asia: 1 }
duration: 15s
network: { latency: lognormal(500us 2ms), zones: { eu-us: 40ms, eu-asia: 90ms, us-asia: 70ms } }
disk: { sync: lognormal(500us 5ms) }
workload:
  clients: 6
  at: { eu: 2, us: 2, asia: 2 }
  rate: 60/s
  keys: { count: 10 }
  operations: { read: 70, write: 30 }
  from: 1s
  until: 13s
  final: { after: 1s }
faults:
  - { at: 2s, for: 3s, slow: { link: [eu-1, us-1], by: 1500ms }, name: congested replication link }
  - { at: 7s, for: 3s, partition: [[zone(asia)], rest], name: Asia is unreachable }
cost: { perNodeHour: 0.1, perMillionSyncs: 0.02, perGBAcrossRegions: 0.02 }
experiment:
  repeat: 5
  cells:
    linearizable: { protocol: replica-set, options: { readConcern: linearizable } }
    sequential: { protocol: replica-set, options: { readConcern: majority, readPreference: nearest, causalConsistency: true } }
    causal: { protocol: causal-store, options: { dependencies: vector } }
    session: { protocol: causal-store, options: { dependencies: none } }
    eventual: { protocol: replica-set, options: { w: 1, readPreference: nearest } }
  measure: [linearizable, sequential, causalConvergence, readYourWrites, eventual, latency.read.p50, latency.write.p50, staleness.share, availability, bytes.crossRegion.perOperation, cost.perMillionOperations]
  plot: { cdf: staleness.share }
