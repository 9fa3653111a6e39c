version: 2
name: A deploy that adds a step stalls the running workflows
description: >-
  Version 2 adds a fraud check at the start of the workflow. A workflow that began under version 1 has a history without
  it, so the new code issues other commands when it replays that history, and the workflow task fails for ever. With a
  patch marker, old histories keep the old steps.
protocol: workflow
nodes: [server, worker-1, worker-2]
options:
  steps:
    check-fraud: { startToClose: 5s, change: added }
    charge: { startToClose: 5s }
    cooling-off: { sleep: 1h }
    ship: { startToClose: 5s }
duration: 4h
workload: { from: 0s, clients: 2, rate: 20/h, until: 150m }
faults:
  - { at: 90m, upgrade: role(worker), to: 2 }
question:
  asks: Why did the deploy stall my workflows?
  answer: >-
    {workflows.stalls.count} of {workflows.started.count workflow|workflows} got stuck, and
    {workflows.completed.count} completed.
  change: { options.versioning: patched }
  changed: >-
    {workflows.stalls.count} got stuck, and {workflows.completed.count} completed.
expect:
  work.workflows.overdue: "> 0"
  workflows.stuck.last: "> 0"
