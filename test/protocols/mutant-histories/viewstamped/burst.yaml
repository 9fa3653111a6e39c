version: 1
name: A burst at three times the capacity
protocol: viewstamped
nodes: 5
duration: 14s
cpu: { perMessage: 1ms }
workload:
  keys: { count: 1000 }
  operations: { write: 100 }
  from: 500ms
  rate: [{ for: 1s, rate: 60/s }, { for: 1s, rate: 600/s }, { for: 11s, rate: 60/s }]
slices: { late: { between: [10s, 12s] } }
# The backlog of the burst takes longer to drain than `progress` allows.
expect: { progress: off, availability@late: ">= 90%" }
