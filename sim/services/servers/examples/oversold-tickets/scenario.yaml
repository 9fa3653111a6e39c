version: 2
name: No ticket is sold twice
services:
  api: { command: python3 api.py }
test: ./test.js
duration: 10s
workload: { clients: 2, rate: 3/s }
