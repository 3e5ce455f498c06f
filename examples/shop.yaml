# The shop: what `make demo` runs, and a model of a tree file.
#
#   make demo                                            # builds bin/, then three nodes and this tree
#   bin/selfware-node validate examples/shop.yaml        # is it right?
#   bin/selfware-node schema > tree.schema.json          # for editors
#
# A page asks an api, which asks a store; workers take jobs from the api. Each
# port has one address on all nodes, wherever its program runs, so this file is
# the same for `dev`, docker-compose, `simulate` and machines of your own.
#
# bin/shopd is relative to the working directory of the nodes: the checkout, or
# / in the container image and under systemd.

name: shop # the first part of every path: shop/web/api

# Later children need earlier ones: when the store dies, web and workers are
# stopped in reverse order and started again behind it. When a worker dies, the
# store never hears of it.
strategy: rest_for_one

# Each child may be restarted 5 times within 60 seconds, after 200 ms each; the
# next failure is the supervisor's own. The waits of all restarts must fit in
# the window (5 x 200 ms do), or it could never be exceeded: that is refused.
restart_policy:
  max_restarts: 5
  max_seconds: 60
  backoff: {fixed: 200ms}

# What becomes of the tree once its root is over its budget, too. `stop`, which is
# the default, leaves it stopped until `selfware-node start shop`; this begins
# anew after 30 s.
on_exhausted: {retry_after: 30s}

children: # in start order
  # A worker is a program (run) with rules. The page comes first, so it stays up
  # while all that is behind it restarts: its connections wait meanwhile.
  - id: page
    run: bin/shopd page --listen 127.0.0.1:$(PORT) --api $(API) # its node chooses PORT
    replicas: 2
    ports:
      http: {at: 7480, publish: 7480} # at 127.0.0.1, and for other machines at the address of any node
    uses: {API: shop/web/api} # API=127.0.0.1:7482
    grace: 2s

  # This one is up, and the next may start, when it listens.
  - id: store
    run: [bin/shopd, store, --listen, "127.0.0.1:$(PORT)"]
    ports: {http: 7481}
    restart_type: permanent # always restarted; transient: after failures; temporary: never
    grace: 2s # after stop_signal (SIGTERM), then SIGKILL to its process group

  # A supervisor is a child, too. Its children know nothing of its siblings.
  - id: web
    supervisor:
      strategy: one_for_one
      restart_policy: {max_restarts: 5, max_seconds: 60, backoff: {fixed: 200ms}}
    children:
      - id: api
        run: [bin/shopd, api, --listen, "127.0.0.1:$(PORT)", --store, $(STORE)]
        ports: {http: 7482}
        uses: {STORE: shop/store}
        probe: {http: "http://127.0.0.1:$(PORT)/healthz", interval: 50ms} # up when this succeeds

  # Workers do not care about each other. Whoever crashes three times in a row
  # on one node is moved to another; the waits between grow from 200 ms to 5 s.
  - id: workers
    supervisor:
      strategy: one_for_one
      restart_policy: {max_restarts: 8, max_seconds: 60, backoff: {exponential: {base: 200ms, max: 5s}}}
    children:
      - id: ann
        run: [bin/shopd, worker, --api, $(API)]
        uses: {API: shop/web/api}
        min_uptime: 300ms # without a probe: up once it has lived this long
        move_after: 3
      - id: bob
        run: bin/shopd worker --api $(API) # one text will do
        uses: {API: shop/web/api}
        min_uptime: 300ms
        move_after: 3
        apart_from: [ann] # on another node than ann
