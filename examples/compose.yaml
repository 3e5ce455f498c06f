# A tree for the chaos scripts (scripts/chaos-*.sh), on docker-compose or real
# machines. The programs do not connect to each other, and can run on any node.
# Each child may restart 100 times a minute, so the scripts can keep killing them.
#
#   docker-compose exec node1 selfware-node apply /examples/compose.yaml --wait
#
# To apply it from a checkout, run `make bin/shopd` first.

name: demo
strategy: one_for_one
restart_policy: {max_restarts: 100, max_seconds: 60, backoff: {fixed: 100ms}}

# A child that exceeds its restart limit is tried again later. The others keep running.
children:
  # A server. Its startup check runs on the same node as the server.
  - id: store
    files: ../bin/shopd
    run: [./shopd, store, --listen, "127.0.0.1:7491"]
    probe: {tcp: "127.0.0.1:7491", interval: 50ms}
    grace: 2s

  # These two never run on the same node.
  - id: tick1
    files: ../bin/shopd
    run: [./shopd, tick, --every, 10s]
    move_after: 3
  - id: tick2
    files: ../bin/shopd
    run: [./shopd, tick, --every, 10s]
    move_after: 3
    apart_from: [tick1]

  # A chain that can span several nodes. If `first` crashes, `third` and `second`
  # are stopped, and then all three start again in order.
  - id: chain
    supervisor:
      strategy: rest_for_one
      restart_policy: {max_restarts: 100, max_seconds: 60, backoff: {fixed: 100ms}}
    children:
      - id: first
        files: ../bin/shopd
        run: [./shopd, tick]
        min_uptime: 100ms
      - id: second
        run: [sh, -c, 'n=0; while sleep 10; do n=$((n + 1)); echo "second: $n"; done']
        min_uptime: 100ms
        grace: 1s
      - id: third
        files: ../bin/shopd
        run: [./shopd, tick]
        min_uptime: 100ms
