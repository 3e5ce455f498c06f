# Two updates for a simulation. The first succeeds. In the second, instance 2 crashes
# while it is being updated, so the update is rolled back. It needs no cluster:
#
#   selfware-node simulate examples/rolling.yaml --faults examples/plans/rolling.yaml --for 2m
#
# Paths in `apply` are relative to the folder of this file.
- {at: 10s, apply: rolling-2.yaml}
- {at: 60s, apply: ../rolling.yaml}
- {at: 65s, crash: rolling/web/2}
