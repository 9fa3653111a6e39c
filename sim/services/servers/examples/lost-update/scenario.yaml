version: 2
name: An account's balance is the sum of its deposits
services:
  api: { run: ./api.js, count: 2, env: { DATABASE_URL: "postgres://postgres@db/postgres" } }
  db: { postgres: { init: ./schema.sql } }
test: ./test.js
duration: 10s
workload: { clients: 2, rate: 3/s }
