version: 2
name: "AWS, 2025: a race condition empties DynamoDB's DNS record"
description: >-
  Three workers apply numbered DNS plans. Each checks that its plan is newer than the active one, and writes it later.
  One worker is slow, so its check is stale and it overwrites a newer plan. Another worker then deletes old plans,
  including the active one. The record is empty, and the automation cannot repair it. The fix is a conditional write.
protocol: dns-plans
options: { compareWhenWriting: false }
nodes: 4
duration: 55s
network: { latency: 60ms }
workload: { from: 0s, clients: 3, rate: 20/s, operations: { read: 100 }, until: 52s }
faults:
  - { name: slow worker, at: 10s, for: 42s, slow: { nodes: n4, by: 650ms } }
expect:
  invariants: false
  availability: "< 90%"
incident:
  date: 2025-10-20
  source: https://aws.amazon.com/message/101925/
  reported:
    note: DynamoDB in us-east-1 was disrupted for 2 hours and 52 minutes, and operators had to restore the record
  differences: >-
    The plan rate (five per second) and the worker's delay are ours, chosen so that the race occurs within seconds. No
    operator repairs the record, so the outage lasts until the run ends.
  cure: { options.compareWhenWriting: true }
  cured: { invariants: true, availability: ">= 99%" }
