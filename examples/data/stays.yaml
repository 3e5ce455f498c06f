# Redis that stays on the node with its data. If that node is down, Redis waits for
# it, however long that takes, rather than start on an empty disk. Programs on all
# nodes can still connect to it.
#
# To move it, copy its files first, then run `selfware-node move stays/redis --to NODE`.
name: stays
children:
  - id: redis
    run: redis-server --bind 127.0.0.1 --port $(PORT) --appendonly yes --appendfsync always --supervised systemd
    dir: /var/lib/redis
    user: redis
    move_after: never
    ports: {redis: 6380}
    probe: {notify: true, start_timeout: 5m}
