version: 1
name: A seat has one guest
folder: ..
services:
  api: { run: ./double-booking/api.js, count: 2 }
  db: { postgres: { init: ./schema.sql } }
test: ./double-booking/test.js
duration: 30s
workload: { clients: 3, rate: 7.5/s }
