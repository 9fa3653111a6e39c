version: 2
name: "A partitioned primary acknowledges writes with w: 1, and rolls them back"
description: >-
  The primary is partitioned from both secondaries, but clients still reach it. With w: 1 it goes on acknowledging
  writes until it steps down, an election timeout later. The new primary has none of them, so the old one rolls them
  back when the partition heals. With w: majority those writes time out instead.
protocol: replica-set
options: { w: 1 }
nodes: 3
duration: 25s
workload: { clients: 1, rate: 10/s, keys: { count: 100000, distribution: sequential }, operations: { write: 100 }, from: 1s, until: 20s }
faults:
  - { at: 3s, for: 15s, isolate: leader }
question:
  asks: "How many acknowledged writes does MongoDB lose with w: 1 when its primary is partitioned?"
  answer: The rollback lost {writes.lost acknowledged write|acknowledged writes}, and {availability} of the writes were acknowledged.
  change: { options.w: majority }
  changed: >-
    {writes.lost? The rollback still lost acknowledged writes|No acknowledged write was lost}, and {availability} of the
    writes were acknowledged.
expect:
  invariants: true
  writes.lost: "> 0"
