# Three ways to run several instances of a program: replicas, one instance on each
# node, and a pool that you can scale while it runs.
#
#   selfware-node dev examples/many.yaml
#
# Then, in another terminal, with the --data flag that dev prints:
#
#   selfware-node tree many
#   selfware-node scale many/jobs 6
#   selfware-node restart many/tick      # one instance at a time

name: many
strategy: one_for_one
restart_policy: {max_restarts: 10, max_seconds: 60, backoff: {fixed: 200ms}}
update: {min_ready: 1s}   # in an update or a restart, each instance must stay up this long (default: 10s)

children:
  # Three replicas, on different nodes if possible. Each finds its number in SELFWARE_INSTANCE.
  - id: tick
    run: [sh, -c, 'echo "ticker $SELFWARE_INSTANCE"; exec sleep 1000']
    replicas: 3
    grace: 1s

  # One instance on each node, including nodes that join later.
  - id: agent
    run: [sh, -c, 'echo "agent of $SELFWARE_INSTANCE"; exec sleep 1000']
    each_node: true
    grace: 1s

  # A pool of two instances. `scale` can change the number, up to ten.
  - id: jobs
    pool:
      template: {run: [sh, -c, 'sleep 30; exit $((SELFWARE_ATTEMPT % 2))'], grace: 1s}
      size: 2
      max: 10
      restart_policy: {max_restarts: 5, max_seconds: 60, backoff: {fixed: 1s}}
