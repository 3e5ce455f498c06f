# A counter that runs as a singleton and uses its fencing token. If a machine is
# frozen and resumes after a failover, the old process is still there for a moment.
# The counter's file rejects that process's writes (see the package fence).
#
#   go build -o bin/fenced ./examples/fenced
#   bin/selfware-node dev examples/fenced.yaml
#   curl -s 127.0.0.11:7402/v1/epoch/fenced/counter      # get the current token from any node
#   bin/selfware-node explain fenced                     # show the worst-case downtime

name: fenced

children:
  - id: counter
    # At most one process at a time. If its node is lost, the next process starts
    # only after the lease of that node has expired.
    exclusive: true
    run: [./bin/fenced, --file, /tmp/selfware-fenced-count, --every, 1s]
