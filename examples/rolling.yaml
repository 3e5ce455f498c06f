# A rolling update, one instance at a time. A version that fails is rolled back.
#
#   selfware-node dev examples/rolling.yaml
#
# Then, in another terminal, with the --data flag that dev prints:
#
#   sed 's/version 1/version 2/' examples/rolling.yaml | selfware-node apply - --wait
#   sed 's/exec sleep 1000/exit 3/' examples/rolling.yaml | selfware-node apply - --wait    # fails
#   selfware-node why rolling

name: rolling
update: {min_ready: 3s} # how long each new instance must stay up (default: 10s)
restart_policy: {max_restarts: 10, max_seconds: 60, backoff: {fixed: 200ms}}

children:
  - id: web
    run: [sh, -c, 'echo "version 1"; exec sleep 1000']
    replicas: 3
    grace: 1s
