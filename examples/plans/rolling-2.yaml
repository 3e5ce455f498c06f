# Version 2 of examples/rolling.yaml. The fault plan rolling.yaml in this folder applies it.
name: rolling
update: {min_ready: 3s} # how long each new instance must stay up (default: 10s)
restart_policy: {max_restarts: 10, max_seconds: 60, backoff: {fixed: 200ms}}

children:
  - id: web
    run: [sh, -c, 'echo "version 2"; exec sleep 1000']
    replicas: 3
    grace: 1s
