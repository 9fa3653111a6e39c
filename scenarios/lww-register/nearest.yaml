version: 2
name: Multi-region replicas trade staleness for latency
description: >-
  Clients in three regions each use the nearest node, in a closed loop, so latency is that of the local network. Regions
  replicate by gossip over links with limited bandwidth, and the link from ap to eu is slow and lossy. Requests are
  fast, but a write can take several hundred milliseconds to appear in another region.
protocol: lww-register
options: { gossipPeriod: 200ms }
nodes: { eu: 2, us: 2, ap: 1 }
seed: 1
duration: 12s
network:
  latency: mix(95% lognormal(500us 2ms) 5% pareto(2ms 1.5))
  zones: { eu-us: { latency: lognormal(40ms 50ms), bandwidth: 2Mbps, queue: 64KiB }, eu-ap: 120ms..140ms, us-ap: 80ms..90ms }
  links: [{ from: ap-1, to: [eu-1, eu-2], latency: 300ms..400ms, loss: 10% }]
workload:
  clients: 6
  at: { eu: 2, us: 2, ap: 2 }
  target: nearest
  think: exponential(20ms)
  keys: { count: 30, distribution: sequential }
  operations: { read: 80, write: 20 }
  from: 1s
  until: 10s
expect:
  invariants: true
  converged: { within: 2s }
  latency.p95: "< 10ms"
  staleness.time.max: "> 200ms"
