version: 1
name: Transfers keep the total
folder: ..
services:
  api: { run: ./transfer/api.js, count: 2 }
  db: { postgres: { init: ./schema.sql } }
test: ./transfer/test.js
duration: 30s
workload: { clients: 3, rate: 7.5/s }
