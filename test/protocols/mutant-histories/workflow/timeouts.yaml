version: 1
name: Every kind of timer and timeout, and a restart of the server
protocol: workflow
options:
  steps:
    beating: { duration: 500ms, startToClose: 5s, heartbeatTimeout: 300ms }
    pause: { sleep: 100ms }
    slow: { duration: 100ms..500ms, startToClose: 300ms, scheduleToClose: 1s, retry: { initialInterval: 200ms } }
  iterations: 2
  continueAsNewAfter: 1
  executionTimeout: 20s
duration: 6s
workload: { clients: 1, rate: 20/s, arrivals: regular, until: 400ms }
faults:
  - { at: 450ms, for: 1ms, crash: n1 }
expect: { invariants: true }
