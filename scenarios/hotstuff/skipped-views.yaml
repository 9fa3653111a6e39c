version: 2
name: Three certified blocks must be in consecutive views to commit
description: >-
  Five leaders in a row are isolated just after they certify one block, so two branches grow in turns: 1.1, 3.1, 5.1
  and 2.1, 4.1, 6.1. HotStuff commits nothing until the sixth leader has three consecutive views. With
  `--mutant commits-across-skipped-views`, a bug reported in relab/hotstuff, n1 commits block 1.1 and the others commit
  2.1. No node has to be Byzantine.
protocol: hotstuff
catches: commits-across-skipped-views
options: { viewTimeout: 100ms }
nodes: 4
seed: 1
duration: 4s
network: { latency: 5ms }
workload:
  clients: 1
  timeout: 3s
  script:
    - { at: 100ms, client: c1, write: k1 }
    - { at: 3200ms, client: c1, read: k1 }
faults:
  - { when: block.certified, nth: 1, isolate: emitter, name: leader 1 }
  - { when: block.certified, nth: 2, heal: leader 1 }
  - { when: block.certified, nth: 2, isolate: emitter, name: leader 2 }
  - { when: block.certified, nth: 3, heal: leader 2 }
  - { when: block.certified, nth: 3, isolate: emitter, name: leader 3 }
  - { when: block.certified, nth: 4, heal: leader 3 }
  - { when: block.certified, nth: 4, isolate: emitter, name: leader 4 }
  - { when: block.certified, nth: 5, heal: leader 4 }
  - { when: block.certified, nth: 5, isolate: emitter, name: leader 5 }
  - { when: block.certified, nth: 9, heal: leader 5 }
expect:
  invariants: true
  linearizable: true
