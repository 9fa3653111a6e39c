version: 2
name: Read and write quorums overlap in at least one replica
description: >-
  Each key has three replicas, and a read or write needs two. A write succeeds without the partitioned n1, but a read at
  n1 cannot. After the partition, any two replicas include one that has the write.
protocol: quorum-store
nodes: 3
duration: 4500ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1100ms, client: c2, to: n2, write: k1, value: 1 }
    - { at: 1300ms, client: c1, to: n1, read: k1 }
    - { at: 3520ms, client: c1, to: n1, read: k1, returns: 1 }
faults:
  # n1 keeps a read for up to 2 s. After an earlier heal, the read that timed out would start a second repair.
  - { at: 1s, for: 2400ms, partition: [[n1, c1], rest] }
expect:
  invariants: true
  linearizable: true
  writes.lost: "== 0"
  converged: { within: 500ms }
