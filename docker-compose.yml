# Three nodes on one machine, each in a container of its own:
#
#   scripts/build-base-images.sh        # only where no registry can be reached
#   docker-compose up --build -d
#   docker-compose exec node1 selfware-node status
#   docker-compose exec node1 selfware-node apply /examples/shop.yaml --wait
#   docker-compose port node1 7480      # where the host has the page of the shop
#   scripts/chaos-kill-node.sh
#
# Works with docker-compose 1.29 and with docker compose v2. The data of a node
# is in its volume: `down` and `up` give it another address and nothing else.
# `down -v` is the end of the cluster.
#
# Commands run in the containers. On the published ports the host may ask for
# /v1/health; docs/guides/docker-compose.md says how it gets a credential for the rest.

x-node: &node
  image: ${SELFWARE_IMAGE:-selfware-node}
  build:
    context: .
    args:
      VERSION: ${VERSION:-}
  restart: unless-stopped
  # The keeper locks its memory, so that it can kill exclusive children while a disk hangs.
  cap_add: [IPC_LOCK]
  # Longer than the grace of every child.
  stop_grace_period: 30s

services:
  # The first node begins the cluster, and hands out the token to join it with.
  # Started again, it goes on with the cluster that its volume holds.
  node1:
    <<: *node
    hostname: node1
    command: [init, --name, node1, --bind, 0.0.0.0, --token-file, /run/selfware/token]
    volumes: ["data1:/var/lib/selfware", "token:/run/selfware"]
    ports: ["127.0.0.1:${API_PORT1:-7402}:7402", "127.0.0.1::7480"]

  node2:
    <<: *node
    hostname: node2
    command: [join, node1, --name, node2, --bind, 0.0.0.0, --token-file, /run/selfware/token]
    volumes: ["data2:/var/lib/selfware", "token:/run/selfware:ro"]
    ports: ["127.0.0.1:${API_PORT2:-7412}:7402", "127.0.0.1::7480"]
    depends_on: [node1]

  node3:
    <<: *node
    hostname: node3
    command: [join, node1, --name, node3, --bind, 0.0.0.0, --token-file, /run/selfware/token]
    volumes: ["data3:/var/lib/selfware", "token:/run/selfware:ro"]
    ports: ["127.0.0.1:${API_PORT3:-7422}:7402", "127.0.0.1::7480"]
    depends_on: [node1]

volumes:
  data1:
  data2:
  data3:
  token:
