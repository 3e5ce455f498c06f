# The web shop that `make demo` runs.
#
#   make demo                                            # build, and run this tree on three nodes
#   bin/selfware-node validate examples/shop.yaml        # check this file
#   bin/selfware-node schema > tree.schema.json          # write a JSON Schema for your editor
#
# The page calls the api, and the api calls the store. Two workers take jobs from
# the api. Each port has the same address on all nodes, so this file works
# unchanged with `dev`, docker-compose, `simulate` and real machines.
#
# `make demo` and `make bin/shopd` build the shop's program. `apply` uploads it, so
# the nodes need nothing but selfware.

name: shop # the first part of every path: shop/web/api

# Each child depends on those listed before it. If the store crashes, workers and
# web are stopped, and start again once the store is up. If a worker crashes, the
# store is not affected.
strategy: rest_for_one

# Each child may be restarted 5 times within 60 seconds, with a wait of 200 ms
# before each restart. At the next failure of the store, the root supervisor gives
# up, and the whole tree starts again after 30 s. All the waits (5 x 200 ms) must
# fit into the 60 seconds. Otherwise the limit could never be reached, and the file
# is refused.
restart_policy:
  max_restarts: 5
  max_seconds: 60
  backoff: {fixed: 200ms}

children: # in start order
  # A child with `run` is a worker. The page is listed first, so it stays up while
  # the other children restart. Its connections to the api wait in the meantime.
  - id: page
    files: ../bin/shopd # what `apply` uploads: a file or a folder, relative to this tree file
    run: ./shopd page --listen 127.0.0.1:$(PORT) --api $(API) # the node chooses a free PORT
    replicas: 2
    ports:
      http:
        at: 7480 # reachable at 127.0.0.1
        publish: 7480 # and from outside, at the address of any node
        url: https://shop.localhost # and with HTTPS; on real machines, write a name that you own
    uses: {API: shop/web/api} # sets API=127.0.0.1:7482
    grace: 2s

  # The store is up as soon as it listens on its port. Then the next child starts.
  - id: store
    files: ../bin/shopd
    run: [./shopd, store, --listen, "127.0.0.1:$(PORT)"]
    ports: {http: 7481}
    restart_type: permanent # always restart; `transient` restarts only after a failure, `temporary` never
    grace: 2s # the time between the stop signal (SIGTERM) and SIGKILL

  # A child can be a supervisor, with its own strategy and restart policy.
  - id: web
    supervisor:
      strategy: one_for_one
      restart_policy: {max_restarts: 5, max_seconds: 60, backoff: {fixed: 200ms}}
    children:
      - id: api
        files: ../bin/shopd
        run: [./shopd, api, --listen, "127.0.0.1:$(PORT)", --store, $(STORE)]
        ports: {http: 7482}
        uses: {STORE: shop/store}
        probe: {http: "http://127.0.0.1:$(PORT)/healthz", interval: 50ms} # the api is up once this check passes

  # These two workers are independent of each other. One that crashes three times in
  # a row on a node moves to another node. The backoff grows from 200 ms to 5 s. A
  # worker that reaches its restart limit is retried later, and the other keeps running.
  - id: workers
    supervisor:
      strategy: one_for_one
      restart_policy: {max_restarts: 8, max_seconds: 60, backoff: {exponential: {base: 200ms, max: 5s}}}
    children:
      - id: ann
        files: ../bin/shopd
        run: [./shopd, worker, --api, $(API)]
        uses: {API: shop/web/api}
        min_uptime: 300ms # it has no probe, so it is up once it has run this long
        move_after: 3
      - id: bob
        files: ../bin/shopd
        run: ./shopd worker --api $(API) # the command can also be one string
        uses: {API: shop/web/api}
        min_uptime: 300ms
        move_after: 3
        apart_from: [ann] # never on the same node as ann
