version: 1
name: node-resque runs each job or records its failure
services:
  api: { run: ./node-resque.js, args: api, after: redis }
  worker: { run: ./node-resque.js, args: worker, count: 2, after: redis }
  scheduler: { run: ./node-resque.js, args: scheduler, count: 2, after: redis }
  mail: { run: ./node-resque.js, args: mail, reliable: true }
  redis: { redis: {} }
test: ./node-resque.js
duration: 60s
workload: { clients: 2, rate: 1/s, until: 20s }
