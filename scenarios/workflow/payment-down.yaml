version: 2
name: Orders are dead-lettered while the payment service is down
description: >-
  An order is paid and then shipped. Each step has a timeout and three retries, and an order whose step still fails goes to
  a dead-letter queue. Payment is down for ten minutes, but the retries last only about eleven seconds, so nearly every
  order of those ten minutes is dead-lettered. An operator redrives them afterwards.
protocol: workflow
nodes: [server, worker-1, worker-2, payment, shipping]
options:
  steps:
    pay: { service: payment, duration: 100ms..400ms, startToClose: 5s, retry: { maximumAttempts: 4 } }
    ship: { service: shipping, duration: 200ms..800ms, startToClose: 5s, retry: { maximumAttempts: 4 } }
  onFailure: dead-letter
duration: 16m
workload: { from: 0s, clients: 2, rate: 6/m, until: 13m }
faults:
  - { at: 1m, for: 10m, crash: payment }
  - { at: 14m, redrive: all, to: server }
question:
  asks: An order has timeouts, three retries and a dead-letter queue. What happens when payment is down for ten minutes?
  answer: >-
    {workflows.deadLettered.count} of {workflows.started.count order|orders} went to the dead-letter queue. In the end
    {workflows.completed.count} had completed, the slowest after {workflow.time.max}.
  change: { options.steps.pay.retry.maximumAttempts: 0 }
  changed: >-
    Retries are unlimited, so {workflows.deadLettered.count} went to the dead-letter queue and {workflows.completed.count}
    completed, the slowest after {workflow.time.max}.
expect:
  workflows.deadLettered.count: "> 0"
  deadLetters.last: "== 0"
