# Three nodes on one machine, each in its own container:
#
#   scripts/build-base-images.sh        # only if you cannot reach a registry
#   docker-compose up --build -d
#   docker-compose exec node1 selfware-node status
#   docker-compose exec node1 selfware-node apply /examples/shop.yaml --wait
#   docker-compose port node1 7480      # the address of the shop's web page
#   scripts/chaos-kill-node.sh
#
# Works with docker-compose 1.29 and with docker compose v2. Each node keeps its
# state in one volume, and its children's files and volumes in another. So the
# cluster survives `down` and `up`. `down -v` deletes all of it. If any one node
# loses its two volumes, it joins the cluster again at the next `up`.
#
# The cluster has the profile lan instead of the default, patient, so that the chaos
# scripts show a failover within seconds. On rented machines, leave out --profile.
#
# Run commands inside the containers. From the host, the dashboard and the API
# (except /v1/health) answer 401 until you log in. docs/guides/cluster-in-containers.md
# explains how to log in, and how to add a fourth node.

x-node: &node
  image: ${SELFWARE_IMAGE:-selfware-node}
  pull_policy: never # node1 builds the image
  restart: unless-stopped
  # The keeper locks its memory, so that it can kill exclusive children while a disk hangs.
  # It also raises the priority of the node, so that busy children cannot cause an election.
  cap_add: [IPC_LOCK, SYS_NICE]
  # Keep this longer than every child's grace period. The node must know how long Docker waits.
  stop_grace_period: &stop-time 90s
  environment:
    SELFWARE_STOP_TIMEOUT: *stop-time

services:
  # The first node creates the cluster and writes the join token to a shared volume.
  # Once the token is there, it joins instead: with an empty disk, init would begin a
  # second cluster. While node1 has its data, each start refreshes the shared token.
  node1:
    <<: *node
    build:
      context: .
      args:
        VERSION: ${VERSION:-}
    hostname: node1
    entrypoint:
      - sh
      - -ec
      - |
        token=/run/selfware/token
        if [ -e /var/lib/selfware/node.json ]; then
          cp /var/lib/selfware/token $$token.new
          mv $$token.new $$token
        fi
        if [ "$$1" = init ] && [ -e $$token ]; then
          shift
          set -- join node2 "$$@"
        fi
        exec selfware-node "$$@"
      - entrypoint
    command: [init, --name, node1, --bind, 0.0.0.0, --token-file, /run/selfware/token, --profile, lan]
    volumes: ["data1:/var/lib/selfware", "store1:/var/lib/selfware.store", "token:/run/selfware"]
    # The API, and the shop's page. Docker picks a new host port for 7480 at each start.
    ports: ["127.0.0.1:${API_PORT1:-7402}:7402", "127.0.0.1::7480"]

  node2:
    <<: *node
    hostname: node2
    command: [join, node1, --name, node2, --bind, 0.0.0.0, --token-file, /run/selfware/token]
    volumes: ["data2:/var/lib/selfware", "store2:/var/lib/selfware.store", "token:/run/selfware:ro"]
    ports: ["127.0.0.1:${API_PORT2:-7412}:7402", "127.0.0.1::7480"]
    depends_on: [node1]

  node3:
    <<: *node
    hostname: node3
    command: [join, node1, --name, node3, --bind, 0.0.0.0, --token-file, /run/selfware/token]
    volumes: ["data3:/var/lib/selfware", "store3:/var/lib/selfware.store", "token:/run/selfware:ro"]
    ports: ["127.0.0.1:${API_PORT3:-7422}:7402", "127.0.0.1::7480"]
    depends_on: [node1]

volumes:
  data1:
  data2:
  data3:
  store1:
  store2:
  store3:
  token:
