# A tree that depends on another tree. It starts when the store of shop.yaml is up,
# and restarts whenever the store restarts. See docs/guides/tree-files.md.
#
#   make bin/shopd
#   selfware-node apply examples/after.yaml    # waits for shop/store
#   selfware-node apply examples/shop.yaml     # now both trees run

name: reports
after: shop/store
restart_policy: {max_restarts: 8, max_seconds: 60, backoff: {exponential: {base: 200ms, max: 5s}}}

children:
  - id: clock
    files: ../bin/shopd
    run: [./shopd, tick, --every, 10s]
    min_uptime: 100ms
