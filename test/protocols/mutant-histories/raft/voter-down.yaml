version: 1
name: With one of three voters down, an operator adds a voter that is down too, and then removes a live one
protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, rate: 30/s, from: 600ms, until: 2500ms, target: leader }
faults:
  - { at: 1ms, join: n4 }
  - { at: 2ms, crash: [n3, n4] }
  - { at: 1s, addVoter: n4 }
  - { at: 1500ms, removeMember: n2 }
expect: { linearizable: true, availability: "> 90%" }
