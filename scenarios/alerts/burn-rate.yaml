version: 2
name: A threshold pages for every blip, a burn-rate alert only for the outage
description: >-
  Three half-second restarts fail a few requests each, and then two of three nodes are down for 15 seconds. A threshold
  on the error ratio fires all four times. A multi-window rule fires only if the long window shows a high burn rate and
  the short one shows that the errors continue. The windows are scaled down from 1 hour and 5 minutes.
protocol: lww-register
nodes: 3
duration: 100s
network: { latency: 1ms..3ms }
workload: { from: 0s, clients: 3, rate: 20/s, timeout: 200ms, operations: { read: 50, write: 50 }, target: any }
faults:
  - { name: blip, at: 25s, for: 500ms, crash: all }
  - { name: blip, at: 40s, for: 500ms, crash: all }
  - { name: blip, at: 55s, for: 500ms, crash: all }
  - { name: outage, at: 70s, for: 15s, crash: [n1, n2] }
slo: { objective: 99% }
alerts:
  - { record: "errors:ratio2s", expr: "sum(rate(request_errors_total[2s])) / sum(rate(requests_total[2s]))" }
  - { record: "errors:ratio24s", expr: "sum(rate(request_errors_total[24s])) / sum(rate(requests_total[24s]))" }
  - { name: ErrorBudget, expr: "errors:ratio2s > 0.01" }
question:
  asks: Threshold or multi-window burn rate?
  answer: >-
    The threshold fired {alerts.fired time|times}, {alerts.falseAlarms} of them without an outage, and caught the outage
    after {alerts.outageDetection.max}.
  change: { alerts.2.expr: "errors:ratio24s > 14.4 * 0.01 and errors:ratio2s > 14.4 * 0.01" }
  changed: >-
    The burn-rate alert fired {alerts.fired time|times}, {alerts.falseAlarms} of them without an outage, and caught the
    outage after {alerts.outageDetection.max}.
expect:
  alerts.missed: "== 0"
  alerts.falseAlarms: "== 3"
