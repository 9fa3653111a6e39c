version: 2
name: After an outage, a schedule runs once and skips the other missed times
description: >-
  A report takes 20 seconds and is scheduled every five minutes. The server is down for an hour. When it returns, twelve
  times are due at once. The default overlap policy starts the first and skips the rest, because that one is still running.
  With buffer-all they run one after another, and a catch-up window would drop the older ones.
protocol: workflow
nodes: [server, worker-1]
options:
  steps:
    report: { duration: 20s, startToClose: 1m }
  schedule: { every: 5m }
duration: 118m
workload: { from: 0s, clients: 0 }
faults:
  - { at: 22m, for: 1h, crash: server }
question:
  asks: What runs after the scheduler was down?
  answer: >-
    {schedule.started.count scheduled time|scheduled times} started a workflow. The overlap policy skipped
    {schedule.skipped.count}, and {schedule.missed.count} fell outside the catch-up window.
  change: { options.schedule.overlap: buffer-all, options.schedule.catchupWindow: 30m }
  changed: >-
    {schedule.started.count} started a workflow, {schedule.skipped.count} were skipped, and {schedule.missed.count} fell
    outside the window.
expect:
  schedule.skipped.count: "> 0"
  workflows.open.last: "== 0"
