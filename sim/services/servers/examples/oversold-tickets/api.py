"""Sells numbered tickets, and records each sale in a file. It needs only Python's standard library."""
import os
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

lock = threading.Lock()
sales = open("sales.log", "a+")
sales.seek(0)
sold = sales.read().count("\n")  # A crash may have torn the last line.


def sell():
    global sold
    with lock:
        sold += 1
        sales.write(f"{sold}\n")
        sales.flush()
        # The bug: flush() only hands the line to the kernel, so a power cut forgets the sale. The fix syncs it.
        if os.environ.get("FIXED"):
            os.fsync(sales.fileno())
        return sold


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        ticket = str(sell()).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(ticket)))
        self.end_headers()
        self.wfile.write(ticket)


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
