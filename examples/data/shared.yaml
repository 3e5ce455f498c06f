# Redis and PostgreSQL on shared storage. They can move to any node, because all
# nodes mount /srv/shared. Prepare the folders once, on one node:
#
#   install -d -m 700 -o redis /srv/shared/redis
#   install -d -m 700 -o postgres /srv/shared/postgres
#   runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb --auth scram-sha-256 --pwprompt /srv/shared/postgres
#
# The file system must honour fsync, and the users must have the same ids on all nodes.
# `exclusive` prevents a second process from using the files, unless a machine is frozen
# for longer than its lease. To cover that case, the storage must lock out an
# unreachable machine.
name: shared
exclusive: true
children:
  - id: redis
    # With appendfsync always, a write is on disk before Redis acknowledges it.
    run: redis-server --bind 127.0.0.1 --port $(PORT) --appendonly yes --appendfsync always --save "" --supervised systemd
    dir: /srv/shared/redis
    user: redis
    ports: {redis: 6379}
    # Both servers listen before they have loaded their data. With this check, clients wait
    # until the server reports that it is ready.
    probe: {notify: true, start_timeout: 5m}

  - id: postgres
    run: /usr/lib/postgresql/15/bin/postgres -D . -h 127.0.0.1 -p $(PORT) -k ""
    dir: /srv/shared/postgres
    user: postgres
    ports: {sql: 5432}
    probe: {notify: true, start_timeout: 5m}
    # New clients already wait for the next process. This delay lets clients that have just
    # connected finish their login, which SIGINT would interrupt.
    before_stop: sleep 1
    stop_signal: INT # after SIGTERM, PostgreSQL would wait for all clients to disconnect
    grace: 1m
