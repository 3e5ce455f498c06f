"""Stores tickets in PostgreSQL. Release vN needs the column field_N, which this file adds when it runs as a script."""

import contextlib
import os
import sys

import psycopg2

SCHEMA = int(os.environ["SCHEMA"])


@contextlib.contextmanager
def transaction():
    with contextlib.closing(psycopg2.connect(os.environ["DATABASE_URL"])) as database, database:
        yield database.cursor()


def migrate():
    with transaction() as cursor:
        cursor.execute("CREATE TABLE IF NOT EXISTS tickets (id serial); CREATE TABLE IF NOT EXISTS migrations (number int)")
        cursor.execute("SELECT coalesce(max(number), 0) FROM migrations")
        current = cursor.fetchone()[0]
        if current > SCHEMA:
            sys.exit(f"unknown schema {current}")
        for number in range(current + 1, SCHEMA + 1):
            cursor.execute(f"ALTER TABLE tickets ADD field_{number} text; INSERT INTO migrations VALUES ({number})")


def app(environ, respond):
    with transaction() as cursor:
        if environ["REQUEST_METHOD"] == "POST":
            cursor.execute(f"INSERT INTO tickets (field_{SCHEMA}) VALUES ('help') RETURNING id")
        else:
            cursor.execute("SELECT max(id) FROM tickets")
        ticket = cursor.fetchone()[0]
    respond("200 OK", [("Content-Type", "text/plain")])
    return [f"ticket {ticket} from v{SCHEMA}\n".encode()]


if __name__ == "__main__":
    migrate()
