version: 2
name: Raft's election timeout across three continents
description: >-
  The leader crashes after ten seconds. A short timeout detects that sooner, but one that is close to the round trips
  splits votes, and lets a few lost heartbeats start an election. The constraints allow only the first leader and its
  successor.
protocol: raft
network: { regions: aws, loss: 2% }
nodes: { us-east-1: 1, eu-west-1: 1, ap-northeast-1: 1 }
options: { heartbeat: 50ms }
duration: 25s
workload: { clients: 1, at: { us-east-1: 1 }, rate: 2/s, from: 5s, timeout: 15s, retry: { after: 1s } }
faults: [{ at: 10s, crash: leader }]
expect: { linearizable: true, availability: "> 99%", leader.changes: "<= 2" }
experiment:
  asks: Which election timeout fits my regions?
  repeat: 15
  minimize: election.time
  against: elections.started
  vary:
    options.electionTimeout: [100ms..200ms, 150ms..300ms, 300ms..600ms, 500ms..1s, 1s..2s, 2s..4s]
