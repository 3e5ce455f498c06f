# Faults for a simulation of examples/shop.yaml. It needs no cluster:
#
#   selfware-node simulate examples/shop.yaml --faults examples/plans/shop.yaml
#
# `at` is the time since the start. In `crash`, * matches any part of a name, and
# /** at the end matches everything below a supervisor.
- {at: 10s, crash: shop/workers/*, times: 3, every: 100ms}
- {at: 30s, crash: shop/store}
- {at: 1m, leader: down, for: 20s}
- {at: 2m, partition: [n3], for: 20s}
- {at: 3m, drain: n2, for: 30s}
