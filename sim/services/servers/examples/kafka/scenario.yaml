version: 2
name: Kafka keeps acknowledged records
services:
  kafka:
    count: 3
    command: [sh, start.sh]
    state: '(?<role>Leader|Follower) orders-0 .*starts at leader epoch (?<term>\d+)'
test: ./test.js
duration: 18s
workload: { clients: 1, rate: 10/s, until: 14s }
faults:
  - { at: 2s, for: 8s, isolate: leader }
