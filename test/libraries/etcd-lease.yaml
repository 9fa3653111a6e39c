version: 1
name: etcd keeps a lease that is being renewed
services:
  etcd:
    count: 3
    command: >-
      exec etcd --name $HOSTNAME --data-dir /data
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$HOSTNAME:2379
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$HOSTNAME:2380
      --initial-cluster etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
test: ./etcd-lease.js
duration: 22s
workload: { service: etcd, clients: 1, rate: 2/s, arrivals: regular, until: 20s }
faults: [{ random: { kinds: [diskStall], length: 8s, atMost: 1 } }]
