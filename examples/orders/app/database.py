"""The connection to Redis. A program that imports this module exits if it cannot log in."""
import os
from pathlib import Path

import redis
from redis.backoff import ConstantBackoff
from redis.retry import Retry

password = Path(os.environ["CREDENTIALS_DIRECTORY"], "redis").read_text().strip()

# When Redis moves to another node, it closes its connections, and new ones wait until it is back. So a command is
# sent again if its connection breaks. In rare cases it then runs twice, which this application can accept.
db = redis.Redis.from_url(
    "redis://" + os.environ["REDIS"],
    password=password,
    socket_timeout=8,
    retry=Retry(ConstantBackoff(0.1), 3),
    retry_on_error=[redis.ConnectionError],
    decode_responses=True,
)
db.ping()
