version: 2
name: Every order reaches the shipping queue
services:
  api:
    run: ./api.js
    env: { DATABASE_URL: "postgres://postgres@db/postgres", REDIS_URL: "redis://queue" }
  db: { postgres: { init: ./schema.sql } }
  queue: { redis: {} }
test: ./test.js
duration: 20s
workload: { clients: 2, rate: 5/s, until: 6s }
