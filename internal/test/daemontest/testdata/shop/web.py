"""Stores each order in PostgreSQL, and counts it in Redis."""

import os

import psycopg2
import redis

RELEASE = os.environ["RELEASE"]
with open("/run/secrets/db_password") as file:
    PASSWORD = file.read().strip()
cache = redis.Redis(os.environ["REDIS_HOST"])
database = None


def insert_order():
    global database
    if database is None or database.closed:
        database = psycopg2.connect(host=os.environ["DATABASE_HOST"], user="shop", password=PASSWORD)
        database.autocommit = True
    with database.cursor() as cursor:
        cursor.execute("INSERT INTO orders (release) VALUES (%s) RETURNING id", [RELEASE])
        return cursor.fetchone()[0]


def app(environ, respond):
    try:
        order = insert_order()
    except psycopg2.OperationalError:  # the connection is from before a restart of the database
        if database is not None:
            database.close()
        order = insert_order()
    cache.incr("orders")
    respond("200 OK", [("Content-Type", "text/plain")])
    return [f"order {order} taken by {RELEASE}\n".encode()]
