# Redis on a volume that stays: it waits for the node where it has run, however long
# that is away, and never starts on an empty disk. All nodes reach it all the same.
#
# Only `selfware-node move stays/redis --to NODE` moves it: bring its files there first.
name: stays
on_exhausted: {retry_after: 1m}
children:
  - id: redis
    run: redis-server --bind 127.0.0.1 --port $(PORT) --appendonly yes --appendfsync always --supervised systemd
    dir: /var/lib/redis
    user: redis
    move_after: never
    ports: {redis: 6380}
    probe: {notify: true, start_timeout: 5m}
