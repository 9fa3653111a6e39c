import os
import platform
import random
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import redis

cache = redis.Redis("cache")


class Tickets(BaseHTTPRequestHandler):
    def do_POST(self):
        ticket = cache.incr("tickets")
        # On a real machine, each of these differs from one run to the next.
        noise = [time.time(), random.random(), os.urandom(4).hex(), hash("a"), id(self), cache.info()["run_id"]]
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{ticket} {platform.machine()} {time.gmtime().tm_year} {noise}".encode())


ThreadingHTTPServer(("0.0.0.0", 80), Tickets).serve_forever()
