version: 1
name: The store keeps every value, and sells each seat once
services:
  store: { command: [/usr/bin/python3, -S, store.py], env: { BUG: none } }
test: ./test.js
duration: 12s
workload: { clients: 3, rate: 8/s }
