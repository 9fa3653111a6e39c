version: 2
name: One isolated region freezes replication between the other two
description: >-
  Asia is partitioned for three seconds. Europe and the US still exchange their writes, but a scalar stable time is the
  minimum over all regions, so neither can show the other's until Asia returns. With one stable time for each region
  they keep showing them. Clients are served throughout in both cases.
protocol: causal-store
options: { dependencies: scalar }
nodes: { eu: 2, us: 2, asia: 2 }
duration: 7s
network: { latency: 500us, zones: { eu-us: 40ms, eu-asia: 90ms, us-asia: 70ms } }
workload: { from: 0s, clients: 4, at: { eu: 2, us: 2 }, rate: 40/s, keys: { count: 6 }, until: 6s }
faults:
  - { at: 2s, for: 3s, partition: [[zone(asia)], rest], name: Asia is unreachable }
question:
  asks: One region is unreachable. Do the other two still see each other's writes?
  answer: >-
    A write in Europe took up to {visibility(us/eu).max} to become visible in the US, and {staleness.share} of the reads
    were stale.
  change: { options.dependencies: vector }
expect:
  causalConvergence: true
  availability: "== 100%"
  visibility(us/eu).max: "> 2s"
