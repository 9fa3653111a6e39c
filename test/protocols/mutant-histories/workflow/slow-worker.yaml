version: 1
name: A slow worker keeps workflow tasks open, so events are buffered while the server restarts
protocol: workflow
nodes: [server, worker-1]
options:
  steps:
    a: { duration: 1ms..30ms, startToClose: 5s }
    b: { after: [], duration: 1ms..30ms, startToClose: 5s }
    c: { after: [a], duration: 1ms..30ms, startToClose: 5s }
    d: { after: [b], duration: 1ms..30ms, startToClose: 5s }
    approve: { signal: { sentAfter: 0s..3s, timeout: 10ms } }
  connectTimeout: 300ms
duration: 8s
network: { latency: 1ms, links: [{ from: server, to: worker-1, latency: 100ms }, { from: worker-1, to: server, latency: 1ms..100ms }] }
workload: { clients: 1, rate: 40/s, until: 600ms }
faults:
  - { every: 300ms, between: [500ms, 3s], for: 1ms, crash: server }
expect: { invariants: true }
