version: 1
name: Bottleneck's cluster mode frees every slot
services:
  api: { run: ./bottleneck.js, count: 2, env: { SERVER: "1" } }
  redis: { redis: {} }
test: ./bottleneck.js
duration: 90s
workload: { clients: 2, rate: 3/s, until: 15s }
