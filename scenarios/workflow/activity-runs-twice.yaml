version: 2
name: A slow activity times out and charges the customer twice
description: >-
  A charge usually takes a second, but one in ten takes eight. The start-to-close timeout is five seconds. A timeout does
  not stop the attempt, so the slow charge still goes through while its retry runs beside it. An idempotent activity also
  runs twice, but takes effect once.
protocol: workflow
nodes: [server, worker-1, worker-2, payment]
options:
  steps:
    charge: { service: payment, duration: mix(90% 1s 10% 8s), startToClose: 5s }
duration: 100s
workload: { from: 0s, clients: 2, rate: 1/s, until: 60s }
question:
  asks: Can an activity run twice?
  answer: >-
    {effects.repeated.count? Yes|Not in this run}. In {workflows.started.count workflow|workflows} there were
    {effects.repeated.count repeated charge|repeated charges}, and {effects.duplicated.count} of them took effect again.
  change: { options.steps.charge.idempotent: true }
  changed: There were {effects.repeated.count repeated charge|repeated charges}, and {effects.duplicated.count} took effect again.
expect:
  effects.duplicated.count: "> 0"
  workflows.open.last: "== 0"
