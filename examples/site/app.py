"""A tiny shop: POST saves its body as an order, and GET lists the orders."""

import os
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2


def query(sql, *values):
    """Commit a statement and return its rows. Each call connects again, so a failover needs no further code."""
    with closing(psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=30)) as db, db, db.cursor() as cursor:
        cursor.execute(sql, values)
        return cursor.fetchall() if cursor.description else []


class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer("select id, item from orders order by id")

    def do_POST(self):
        length = int(self.headers.get("Content-Length", 0))
        if not 0 < length <= 200:
            return self.send_error(400, "An order must have 1 to 200 bytes")
        item = self.rfile.read(length).decode(errors="replace").replace("\0", "")
        self.answer("insert into orders (item) values (%s) returning id, item", item)

    def answer(self, sql, *values):
        try:
            body = "".join(f"{number} {item}\n" for number, item in query(sql, *values)).encode()
        except psycopg2.Error as error:
            self.log_error("%s", error)
            return self.send_error(503, "The database is not available")
        self.send_response(200)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


# The lock keeps two replicas from creating the table at the same time.
query("select pg_advisory_xact_lock(1); create table if not exists orders (id serial primary key, item text not null)")
ThreadingHTTPServer(("", 8000), Shop).serve_forever()
