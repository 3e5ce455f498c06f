# A tree for several machines, and for docker-compose: no program here needs an
# address of another, so each may run on any node. The scripts/chaos-*.sh kill
# what it runs. Their budget is wide, so that one can kill for as long as one
# likes: 100 restarts a minute for each child.
#
#   docker-compose exec node1 selfware-node apply /examples/compose.yaml --wait

name: demo
strategy: one_for_one
restart_policy: {max_restarts: 100, max_seconds: 60, backoff: {fixed: 100ms}}

# A child that cannot work is tried again each minute, and the others never hear of it.
children:
  # A server, with a probe that runs on whichever node it is on.
  - id: store
    run: [shopd, store, --listen, "127.0.0.1:7491"]
    probe: {tcp: "127.0.0.1:7491", interval: 50ms}
    grace: 2s
    on_exhausted: {retry_after: 1m}

  # A pair that never shares a node.
  - id: tick1
    run: [shopd, tick, --every, 10s]
    move_after: 3
    on_exhausted: {retry_after: 1m}
  - id: tick2
    run: [shopd, tick, --every, 10s]
    move_after: 3
    on_exhausted: {retry_after: 1m}
    apart_from: [tick1]

  # A chain, over as many nodes as there are: when `first` dies, `second` and
  # `third` are stopped, last first, and started again in order.
  - id: chain
    supervisor:
      strategy: rest_for_one
      restart_policy: {max_restarts: 100, max_seconds: 60, backoff: {fixed: 100ms}}
    on_exhausted: {retry_after: 1m}
    children:
      - id: first
        run: [shopd, tick]
        min_uptime: 100ms
      - id: second
        run: [sh, -c, 'n=0; while sleep 10; do n=$((n + 1)); echo "second: $n"; done']
        min_uptime: 100ms
        grace: 1s
      - id: third
        run: [shopd, tick]
        min_uptime: 100ms
