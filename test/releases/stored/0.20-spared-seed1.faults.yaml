protocol: abd
duration: 2s
workload: { rate: 5/s, from: 0s }
faults:
  # 3 faults generated from {"random":{"without":["crash"]}}
  - { at: 1.022s, for: 578ms, flaky: { nodes: all, loss: 21% } }
  - { at: 1.022s, for: 578ms, clog: { link: [ rest, n2 ] } }
  - { at: 1.025s, for: 575ms, block: { from: n2, to: rest } }
version: 2
writtenBy: 0.20.0
