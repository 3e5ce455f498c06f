# A tree of its own that builds on another one: it starts when the store of shop.yaml is
# up, and starts over when that does. See docs/guides/tree-files.md.
#
#   selfware-node apply examples/after.yaml    # waits for shop/store
#   selfware-node apply examples/shop.yaml     # and both run

name: reports
after: shop/store
restart_policy: {max_restarts: 8, max_seconds: 60, backoff: {exponential: {base: 200ms, max: 5s}}}

children:
  - id: clock
    run: [shopd, tick, --every, 10s]
    min_uptime: 100ms
