version: 1
name: redis-semaphore does not report a released lock as lost
services:
  app: { run: ./redis-semaphore.js, env: { PACKAGE: redis-semaphore-5.5.0 } }
  redis: { redis: {} }
duration: 5s
network: { latency: 5ms..15ms }
