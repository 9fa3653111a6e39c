version: 1
name: The topic grows from one partition to two, and then to three
protocol: kafka
roles: { controller: 1, broker: 1 }
options:
  replicationFactor: 1
  partitions: 1
  groupInitialRebalanceDelay: 0s
  metadataMaxAge: 300ms
  commit: after
  lagInterval: 200ms
duration: 4s
workload: { clients: { producer: 1, consumer: 1 }, rate: 20/s, keys: { count: 6 }, until: 3s, final: { after: 300ms } }
faults: [{ at: 1s, createPartitions: 2 }, { at: 2s, createPartitions: 3 }]
expect: { delivered: true, group.lag.last: "== 0", consumer.lag(group-1/orders-2).last: "== 0" }
