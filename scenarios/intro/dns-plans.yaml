version: 2
name: A slow worker overwrites a newer DNS plan
description: >-
  Workers check that their plan is newer than the record's, and then write it. n3 is slow, so its check is out of date
  when its write arrives, and an older plan replaces a newer one. A conditional write (compareWhenWriting) prevents
  this.
protocol: dns-plans
nodes: 3
options: { compareWhenWriting: false }
duration: 3s
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 900ms, client: c1, to: n1, read: k1 }
    - { at: 2800ms, client: c1, to: n1, read: k1 }
faults:
  - { at: 1s, slow: { nodes: n3, by: 400ms } }
expect:
  invariants: false
