version: 2
name: The cheapest quorum setting within an SLO
description: >-
  A read-heavy store has one node in each of three AWS regions, and pays for the traffic between them. The SLO allows
  0.5% stale reads and a mean latency of 100 ms. These runs have no faults; with faults, only R + W > N keeps reads
  fresh. The price is an example.
protocol: quorum-store
network: { regions: aws }
nodes: { us-east-1: 1, us-west-2: 1, eu-west-1: 1 }
options: { ask: enoughForReads, patience: 500ms }
duration: 4s
workload:
  from: 0s
  clients: 3
  at: { us-east-1: 1, us-west-2: 1, eu-west-1: 1 }
  target: nearest
  operations: { read: 6, write: 1 }
  inTurn: true
  keys: { count: 10 }
  values: { size: 1KiB }
  warmup: 1s
  retry: { after: 500ms }
cost: { perGBAcrossRegions: 0.02 }
expect: { availability: "> 99.9%", latency.mean: "< 100ms", staleness.share: "< 0.5%" }
experiment:
  asks: Which quorum setting is cheapest within my SLO?
  repeat: 5
  minimize: cost.perMillionOperations
  vary: { options.N: [2, 3], options.R: [1, 2, 3], options.W: [1, 2, 3] }
