"""Keeps a SQLite database open in WAL mode, which maps its index and holds record locks."""
import http.server
import sqlite3

database = sqlite3.connect("/data/ledger.db", isolation_level=None)
database.execute("PRAGMA journal_mode = WAL")
database.execute("CREATE TABLE IF NOT EXISTS entries (text)")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        database.execute("INSERT INTO entries VALUES (?)", [self.path])
        self.send_response(200)
        self.end_headers()
        self.wfile.write(repr(database.execute("SELECT * FROM entries").fetchall()).encode())


http.server.HTTPServer(("", 80), Handler).serve_forever()
