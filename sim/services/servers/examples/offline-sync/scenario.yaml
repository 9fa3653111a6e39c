version: 2
name: Devices that edit offline end with the same list
services:
  device: { run: ./device.js, count: 2 }
  relay: { run: ./relay.js }
test: ./test.js
duration: 20s
workload: { service: device, clients: 2, rate: 3/s, keys: { count: 1 }, operations: { add: 1 }, until: 6s }
expect: { converged: { within: 10s }, eventual: true }
