version: 1
name: A frequent schedule, and an outage of the server that covers 150 of its times
protocol: workflow
options:
  steps:
    a: { sleep: 1s }
  schedule: { every: 100ms, overlap: buffer-one }
duration: 20s
workload: { clients: 0 }
faults:
  - { at: 2s, for: 15s, crash: n1 }
expect: { invariants: true }
