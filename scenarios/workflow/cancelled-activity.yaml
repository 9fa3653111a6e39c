version: 2
name: A cancelled activity keeps running, because it sends no heartbeats
description: >-
  Half of the orders are cancelled two seconds in, while a ten-second activity books the courier. The workflow releases its
  stock and closes at once. But an activity learns of a cancellation only from the reply to a heartbeat, so without a
  heartbeat timeout it runs to its end, and books a courier for a cancelled order.
protocol: workflow
nodes: [server, worker-1, worker-2, stock, courier]
options:
  steps:
    reserve: { service: stock, startToClose: 5s, compensation: true }
    book: { service: courier, duration: 10s, startToClose: 30s }
  cancelRate: 50%
  cancelAfter: 2s
duration: 45s
workload: { from: 0s, clients: 2, rate: 1/s, until: 30s }
question:
  asks: Why does a cancelled activity keep running?
  answer: >-
    {effects.late.count activity|activities} took effect after the cancellation, in
    {workflows.canceled.count cancelled workflow|cancelled workflows}. Only the reply to a heartbeat stops one.
  change: { options.steps.book.heartbeatTimeout: 2s }
  changed: >-
    {effects.late.count activity|activities} took effect after the cancellation, in
    {workflows.canceled.count cancelled workflow|cancelled workflows}.
expect:
  effects.late.count: "> 0"
