version: 2
name: Five Raft voters among seven AWS regions
description: >-
  Clients write from Oregon and Ireland. A write takes the client's round trip to the leader, plus the leader's round
  trip to its nearest majority. The two farthest voters matter only after a region is lost.
protocol: raft
network: { regions: aws }
options: { electionTimeout: 1s..2s, heartbeat: 300ms }
duration: 4s
workload:
  clients: 2
  at: { us-west-2: 1, eu-west-1: 1 }
  rate: 10/s
  arrivals: regular
  operations: { write: 100 }
  warmup: 2s
  timeout: 3s
  retry: { after: 1s }
expect: { linearizable: true, availability: "> 99%" }
experiment:
  asks: Where should I put five voters?
  repeat: 5
  minimize: latency.p95
  against: latency.mean
  place: { nodes: 5, among: [us-east-1, us-east-2, us-west-2, ca-central-1, eu-west-1, eu-central-1, ap-northeast-1] }
  survive: region
