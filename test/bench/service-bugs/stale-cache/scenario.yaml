version: 1
name: The cache agrees with the database
folder: ..
services:
  api: { run: ./stale-cache/api.js, count: 2 }
  db: { postgres: { init: ./schema.sql } }
  store: { redis: {} }
test: ./stale-cache/test.js
duration: 30s
workload: { clients: 3, rate: 7.5/s }
