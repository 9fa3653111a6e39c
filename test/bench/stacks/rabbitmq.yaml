version: 1
name: A quorum queue of three RabbitMQ nodes confirms messages
services:
  mq: { count: 3, command: exec sh rabbitmq.sh }
test: ./rabbitmq.js
duration: 40s
workload: { service: mq, clients: 3, rate: 5/s, until: 15s }
