version: 2
name: Cache-aside fills the cache with a stale value after its invalidation
description: >-
  A slow read fills the cache with an old value, after the write's invalidation.
protocol: ./stale-fill.ts
roles: { db-controller: 1 }
duration: 11s
workload: { rate: 100/s, keys: 10, operations: { read: 60, write: 40 }, from: 1s, until: 4s }
expect: { invariants: true }
question:
  asks: I invalidate the cache after every write. Can it still keep a stale value?
  answer: >-
    A read that races with a write can fill the cache after the invalidation. {staleness.share} of the reads were stale.
