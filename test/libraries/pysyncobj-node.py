"""A replicated set behind HTTP. Reads go through the log too."""
import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated


class Store(SyncObj):
    def __init__(self, me, peers):
        conf = SyncObjConf(journalFile="/data/journal", fullDumpFile="/data/dump", connectionRetryTime=0.5)
        super().__init__(f"{me}:4321", [f"{peer}:4321" for peer in peers if peer != me], conf)
        self.values = []

    @replicated
    def add(self, value):
        self.values.append(value)

    @replicated
    def read(self):
        return list(self.values)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        _, action, *values = self.path.split("/")
        try:
            if action == "term":
                result = store.getStatus()["raft_term"] if store._isLeader() else 0
            else:
                result = getattr(store, action)(*map(int, values), sync=True, timeout=1)
        except SyncObjException:
            return self.send_error(503)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(result).encode())

    def log_message(self, *_):
        pass


store = Store(os.environ["HOSTNAME"], os.environ["SPLITBRAIN_PEERS"].split(","))
ThreadingHTTPServer(("0.0.0.0", 8080), Handler).serve_forever()
