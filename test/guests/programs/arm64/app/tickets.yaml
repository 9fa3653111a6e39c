version: 1
name: No ticket is sold twice
services:
  api: { command: [python3, api.py] }
  cache: { redis: {} }
test: ./test.js
duration: 4s
workload: { clients: 2, rate: 5/s }
faults:
  - { at: 1s, for: 100ms, kill: api }
  - { at: 2s, for: 100ms, crash: cache }
