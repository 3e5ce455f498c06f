# A database that replicates its own data: three etcd members, each on the disk of
# its own node. While one member is down, the other two serve requests. An update
# replaces one member at a time, and stops each member before it starts the new one.
#
#   etcdctl --endpoints 127.0.0.1:2379 put colour green    # on any node
name: replicated
children:
  - id: etcd
    replicas: 3
    spread: strict
    move_after: never # etcd would refuse a member that came back without its data
    ports:
      client: 2379 # connects to any member
      peer: {at: 2381, each: true} # 2381, 2382 and 2383 each connect to one member
    env:
      ETCD_LISTEN_CLIENT_URLS: http://127.0.0.1:$(PORT_CLIENT)
      ETCD_LISTEN_PEER_URLS: http://127.0.0.1:$(PORT_PEER)
      ETCD_ADVERTISE_CLIENT_URLS: http://127.0.0.1:2379
      ETCD_INITIAL_CLUSTER: m1=http://127.0.0.1:2381,m2=http://127.0.0.1:2382,m3=http://127.0.0.1:2383
    # Do not add a health check that needs an etcd quorum. The members can connect to each
    # other only once they are up, so such a check would never pass.
    run:
      - sh
      - -c
      - >-
        n=$SELFWARE_INSTANCE;
        exec etcd --name m$n --data-dir /var/lib/etcd/m$n --initial-advertise-peer-urls http://127.0.0.1:238$n
    user: etcd
