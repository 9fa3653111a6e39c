version: 1
services:
  etcd:
    count: 3
    state: etcd
    env: { VERSION: 3.4.23 }
    command: >-
      exec bin/etcd-$VERSION --name $HOSTNAME --data-dir /data
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$HOSTNAME:2379
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$HOSTNAME:2380
      --initial-cluster etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
test: ./test.js
invariants: raft
duration: 28s
workload:
  clients: 3
  rate: 8/s
  timeout: 4s
  keys: { count: 1 }
  operations: { read: 50, write: 50 }
  until: 16s
  final: { after: 1s }
expect: { linearizable: true }
