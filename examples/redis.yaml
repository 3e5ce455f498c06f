# Three ordinary programs under one supervisor: Debian's redis-server, nginx, and a
# Python worker that increments a counter in Redis.
#
#   apt-get install redis-server nginx python3     # on every node
#   selfware-node dev examples/redis.yaml          # from the root of the checkout
#
# Relative paths start at the node's working directory, so start the node from the
# root of the checkout, or use absolute paths. All programs listen on 127.0.0.1 and
# declare no ports, so this tree works only with all nodes on one machine.
name: redis
strategy: rest_for_one            # if Redis restarts, the children listed after it restart too
restart_policy: {max_restarts: 5, max_seconds: 60, backoff: {exponential: {base: 200ms, max: 5s}}}

children:
  - id: redis
    run: redis-server --bind 127.0.0.1 --port 6390 --save "" --appendonly no
    stop_signal: TERM
    probe: {exec: redis-cli -p 6390 ping}

  - id: web
    # -p sets the folder in which nginx looks for nginx.conf. -e sends early errors
    # to stderr instead of /var/log.
    run: nginx -p examples -c nginx.conf -e stderr
    stop_signal: QUIT             # nginx finishes the requests in progress
    probe: {http: "http://127.0.0.1:8390/healthz"}

  - id: worker
    run: [python3, -u, examples/worker.py]
    env: {REDIS_HOST: 127.0.0.1, REDIS_PORT: 6390, COUNTER: selfware:example}
    min_uptime: 1s                # it is up once it has run for a second
    move_after: 3
