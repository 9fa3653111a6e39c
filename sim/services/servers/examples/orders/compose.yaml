services:
  broker:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always
    volumes: [broker:/data]
  api:
    build: .
    command: python3 api.py
    ports: ["8000:8000"]
    depends_on: [broker]
    restart: always
  worker:
    build: .
    command: python3 worker.py
    depends_on: [broker]
    restart: always
volumes:
  broker:
