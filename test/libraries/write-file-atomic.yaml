version: 1
name: A file that write-file-atomic has written survives a crash
services:
  store: { run: ./write-file-atomic.js, env: { SERVER: "1" } }
test: ./write-file-atomic.js
duration: 10s
workload: { clients: 1, rate: 3/s }
