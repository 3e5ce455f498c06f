# Redis and PostgreSQL that may move, since all nodes have mounted /srv/shared.
# Once, on one node:
#
#   install -d -m 700 -o redis /srv/shared/redis
#   install -d -m 700 -o postgres /srv/shared/postgres
#   runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb --auth scram-sha-256 --pwprompt /srv/shared/postgres
#
# The file system must honour fsync, and the users have the same ids on all nodes.
# `exclusive` keeps a second process off the files, unless a machine is frozen for
# longer than its lease: against that, the storage must lock out a silent machine.
name: shared
exclusive: true
children:
  - id: redis
    # A write is on disk before it is acknowledged.
    run: redis-server --bind 127.0.0.1 --port $(PORT) --appendonly yes --appendfsync always --save "" --supervised systemd
    dir: /srv/shared/redis
    user: redis
    ports: {redis: 6379}
    # Both listen before they have read their data. Clients wait until they say that they are ready.
    probe: {notify: true, start_timeout: 5m}
    on_exhausted: {retry_after: 1m}

  - id: postgres
    run: /usr/lib/postgresql/15/bin/postgres -D . -h 127.0.0.1 -p $(PORT) -k ""
    dir: /srv/shared/postgres
    user: postgres
    ports: {sql: 5432}
    probe: {notify: true, start_timeout: 5m}
    # New clients already wait for the next process. Those that have just entered finish their login, which INT would break off.
    before_stop: sleep 1
    stop_signal: INT # after TERM it would wait for all clients to leave
    grace: 1m
    on_exhausted: {retry_after: 1m}
