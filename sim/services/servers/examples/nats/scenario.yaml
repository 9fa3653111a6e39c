version: 2
name: Every JetStream replica has every acknowledged message
services:
  nats:
    count: 3
    reliable: true # A hunt crashes no server, or it would stop at the loss that power-cut.yaml shows.
    command: >-
      exec nats-server --name $HOSTNAME --jetstream --store_dir /data --cluster_name test
      --cluster nats://$SPLITBRAIN_ADDRESS:6222 --routes nats://nats-1:6222,nats://nats-2:6222,nats://nats-3:6222
seed: 3 # The replicas do not diverge with every seed.
test: ./test.js
duration: 40s # After a long partition, TCP retransmits late.
workload: { clients: 1, rate: 2/s, until: 15s }
faults:
  - { at: 2s, for: 10s, isolate: leader }
