# The programs are those of test/guests/programs/stack.
version: 1
name: Celery returns the right square
services:
  rabbitmq:
    command: [/usr/lib/rabbitmq/bin/rabbitmq-server]
    env:
      RABBITMQ_CONFIG_FILE: /app/rabbitmq.conf
      RABBITMQ_MNESIA_BASE: /data
      RABBITMQ_LOG_BASE: /tmp
      RABBITMQ_ENABLED_PLUGINS_FILE: /data/plugins
  worker: { command: [/usr/bin/python3, -m, celery, -A, tasks, worker, --concurrency, "2"] }
  web: { command: [/usr/bin/python3, -m, gunicorn, --workers, "2", --bind, "0.0.0.0:8000", "web:app"] }
  nginx: { command: exec nginx -e stderr -c /app/nginx.conf, after: web }
test: ./celery.js
duration: 50s
workload: { clients: 1, rate: 0.5/s, until: 8s }
