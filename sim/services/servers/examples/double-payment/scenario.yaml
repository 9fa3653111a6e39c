version: 2
name: An order is paid once
services:
  api: { run: ./api.js, env: { DATABASE_URL: "postgres://postgres@db/postgres" } }
  db: { postgres: { init: ./schema.sql } }
test: ./test.js
duration: 10s
workload: { clients: 2, rate: 5/s }
