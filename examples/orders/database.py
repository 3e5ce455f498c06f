"""The connection to Redis. A program that imports this module exits if it cannot log in."""
import os
from pathlib import Path

from redis import Redis

password = Path(os.environ["CREDENTIALS_DIRECTORY"], "redis").read_text().strip()
db = Redis.from_url("redis://" + os.environ["REDIS"], password=password, socket_timeout=5, decode_responses=True)
db.ping()
