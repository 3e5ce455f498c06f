"""The web application. POST /orders gives an order a number, and queues it for worker.py."""
import time

from redis import RedisError

from database import db

RELEASE = "v1"


def handle(method, path):
    if path == "/ready":
        db.ping()
        return "200 OK", "ready"
    if (method, path) != ("POST", "/orders"):
        return "404 Not Found", "try POST /orders"
    time.sleep(0.1)  # stands for real work, so that a stop finds requests in progress
    number = db.incr("orders")
    db.rpush("queue", number)
    return "200 OK", f"order {number} taken by {RELEASE}"


def application(environ, start_response):
    try:
        status, text = handle(environ["REQUEST_METHOD"], environ["PATH_INFO"])
    except RedisError as error:
        status, text = "503 Service Unavailable", f"Redis: {error}"
    start_response(status, [("Content-Type", "text/plain")])
    return [f"{text}\n".encode()]
