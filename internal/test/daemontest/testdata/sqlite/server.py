"""Runs each line that a client sends as SQL, and answers when SQLite has committed it."""
import os
import socketserver
import sqlite3


def connect():
    db = sqlite3.connect(os.environ["VOLUME_DATA"] + "/bank.db", timeout=60, isolation_level=None)
    # Frequent checkpoints change the database and its log at the same time.
    db.executescript("pragma journal_mode = wal; pragma wal_autocheckpoint = 20")
    return db


class Session(socketserver.StreamRequestHandler):
    def handle(self):
        db = connect()
        try:
            for line in self.rfile:
                db.executescript(line.decode())
                self.wfile.write(b"ok\n")
        finally:
            db.close()


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 64


connect().close()
Server(("127.0.0.1", int(os.environ["PORT"])), Session).serve_forever()
