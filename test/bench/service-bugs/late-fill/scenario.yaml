version: 1
name: A read sees every earlier credit
folder: ..
services:
  api: { run: ./late-fill/api.js, env: { BUG: none } }
  db: { run: ./late-fill/db.js, reliable: true }
test: ./late-fill/test.js
duration: 12s
workload: { clients: 3, rate: 8/s }
