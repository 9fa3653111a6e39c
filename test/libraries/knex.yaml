version: 1
name: Two instances can run knex's migrations at start-up
services:
  app: { run: ./knex.js, count: 2, restart: no }
  db: { postgres: {} }
duration: 3s
