"""The queue worker. It exits when it loses Redis, and relies on selfware to start it again."""
from database import db

while True:
    entry = db.blpop("queue", timeout=1)
    if entry:
        db.set("shipped", entry[1])
