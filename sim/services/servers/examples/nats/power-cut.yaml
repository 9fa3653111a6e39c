version: 2
name: JetStream keeps acknowledged messages through a power cut
services:
  nats:
    count: 3
    command: >-
      exec nats-server --name $HOSTNAME --jetstream --store_dir /data --cluster_name test
      --cluster nats://$SPLITBRAIN_ADDRESS:6222 --routes nats://nats-1:6222,nats://nats-2:6222,nats://nats-3:6222
test: ./test.js
duration: 25s
workload: { clients: 1, rate: 5/s, until: 2s }
faults:
  - { at: 2s, for: 1s, crash: nats }
