"""Publishes each order to a Redis stream, and shows the charges that the worker has recorded."""
import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import redis

broker = redis.Redis("broker", decode_responses=True, socket_timeout=2)


class Orders(BaseHTTPRequestHandler):
    def do_POST(self):
        broker.xadd("orders", {"order": self.path.split("/")[-1], "amount": 10})
        self.reply(202, {})

    def do_GET(self):
        orders = [fields["order"] for _, fields in broker.xrange("orders")]
        self.reply(200, {order: broker.hlen(f"charges:{order}") for order in orders})

    def reply(self, status, body):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


ThreadingHTTPServer(("", 8000), Orders).serve_forever()
