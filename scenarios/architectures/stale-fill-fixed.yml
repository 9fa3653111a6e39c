version: 2
name: A lease keeps a slow reader from filling the cache with a stale value
description: >-
  The reader takes a lease first, and an invalidation cancels it.
protocol: ./stale-fill-fixed.ts
roles: { db-controller: 1 }
duration: 11s
workload: { rate: 100/s, keys: 10, operations: { read: 60, write: 40 }, from: 1s, until: 4s }
expect: { invariants: true }
