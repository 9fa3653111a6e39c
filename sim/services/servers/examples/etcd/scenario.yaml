version: 2
name: etcd is linearizable
services:
  etcd:
    count: 3
    command: >-
      exec etcd --name $HOSTNAME --data-dir /data
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$HOSTNAME:2379
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$HOSTNAME:2380
      --initial-cluster etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
test: ./test.js
duration: 12s
workload: { clients: 3, rate: 20/s, keys: { count: 2 }, operations: { read: 50, write: 50 }, until: 8s }
faults:
  - { at: 1s, for: 4s, isolate: leader }
expect: { linearizable: true }
