version: 1
name: graphile-worker runs the jobs of a named queue one at a time
services:
  worker: { run: ./graphile-worker.js, env: { LOCAL_QUEUE: "10" } }
  db: { postgres: {} }
test: ./graphile-worker.js
duration: 12s
workload: { clients: 1, rate: 3/s, until: 6s }
