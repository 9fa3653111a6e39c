version: 2
name: An error-rate alert misses a slow follower
description: >-
  Followers serve reads, and one follower's network adds 150 ms to every message. The leader still has a
  fast majority and every request succeeds, but those that reach the slow follower miss the latency objective.
protocol: raft
nodes: 3
duration: 20s
network: { latency: 1ms..3ms }
options: { electionTimeout: 500ms..1s, followerReads: true }
workload: { clients: 3, rate: 30/s, operations: { read: 90, write: 10 }, target: any, from: 2s }
faults:
  - { name: slow follower, at: 6s, for: 8s, slow: { nodes: follower, by: 150ms } }
alerts:
  - name: HighErrorRate
    expr: sum(rate(request_errors_total[5s])) / sum(rate(requests_total[5s])) > 0.01
    for: 2s
slo: { objective: 99.9%, latency: 100ms }
question:
  asks: Does an error-rate alert notice a slow follower?
  answer: >-
    {alerts.missed? No.|Yes.} Availability was {availability} and p99 latency {latency.p99}. The alert missed
    {alerts.missedTime} of outage.
  change:
    alerts: { name: SlowRequests, expr: "histogram_quantile(0.99, sum by (le) (rate(request_duration_seconds_bucket[5s]))) > 0.1", for: 2s }
  changed: A latency alert fires {alerts.detection.max} after the fault starts, and misses {alerts.missed outage|outages}.
expect:
  alerts.missed: "== 1"
  alerts.fired: "== 0"
