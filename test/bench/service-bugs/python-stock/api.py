import os
import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def redis(*words):
    with socket.create_connection(("store", 6379), timeout=2) as connection:
        parts = "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
        connection.sendall(f"*{len(words)}\r\n{parts}".encode())
        if connection.recv(100)[:1] != b":":
            raise OSError("Redis refused")


BOTH = "redis.call('DECR', KEYS[1]) return redis.call('SADD', KEYS[2], ARGV[1])"


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        if os.environ.get("FIXED"):
            redis("EVAL", BOTH, "2", "stock", "reservations", self.path)
        else:
            # The bug: the process can die between the two commands.
            redis("DECR", "stock")
            redis("SADD", "reservations", self.path)
        self.send_response(200)
        self.send_header("Content-Length", "4")
        self.end_headers()
        self.wfile.write(b"null")


ThreadingHTTPServer(("", 3000), Handler).serve_forever()
