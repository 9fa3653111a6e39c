version: 2
name: Parallel steps, a signal, a 30-day timer and compensations
description: >-
  A trip books a flight and a hotel in parallel, waits up to two days for the traveller to confirm, sleeps for 30 days, and
  then charges the card. If the confirmation never comes or the card is declined, both bookings are undone in reverse
  order. The timers survive a restart of the server.
protocol: workflow
nodes: [server, worker-1, worker-2, airline, hotels, payment]
options:
  steps:
    flight: { service: airline, duration: 2s, failureRate: 20%, startToClose: 10s, compensation: true }
    hotel: { after: [], service: hotels, duration: 1s..5s, startToClose: 10s, compensation: true }
    confirm: { signal: { sentAfter: 1h..1d, sentRate: 80%, timeout: 2d } }
    wait: { sleep: 30d }
    charge: { service: payment, nonRetryableRate: 20%, startToClose: 10s, idempotent: true }
duration: 35d
workload: { from: 0s, clients: 2, rate: 1/h, until: 20h }
faults:
  - { at: 10d, for: 1h, crash: server }
expect:
  workflows.completed.count: "> 0"
  workflows.compensated.count: "> 0"
  workflows.open.last: "== 0"
