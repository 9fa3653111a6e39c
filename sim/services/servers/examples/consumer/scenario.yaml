version: 2
name: A consumer records each payment once
services:
  ledger: { run: ./ledger.js, after: [db, nats] }
  api: { run: ./api.js, after: [db, nats] }
  db: { postgres: { init: ./schema.sql } }
  nats: { command: [nats-server, -js, -sd, /data], ports: 4222, reliable: true }
test: ./test.js
duration: 120s
workload: { clients: 2, rate: 4/s, until: 5s }
