version: 1
name: Stock is reserved or available
folder: ..
services:
  api: { command: python3 python-stock/api.py }
  store: { redis: {} }
test: ./python-stock/test.js
duration: 30s
workload: { clients: 3, rate: 7.5/s }
