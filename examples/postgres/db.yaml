# PostgreSQL in a volume, and a job that keeps its last dumps on another node. Every
# node needs the package postgresql-15. See docs/guides/postgresql.md.
#
#   selfware-node secret set db/password
#   selfware-node apply examples/postgres/db.yaml --wait
name: db
children:
  - id: postgres
    files: ./init.sh
    before_start: ./init.sh # creates the database at the first start
    run: /usr/lib/postgresql/15/bin/postgres -D $(VOLUME_DATA)/15 -h 127.0.0.1 -p $(PORT) -k ""
    user: postgres
    volumes: [data]
    secrets: {password: db/password}
    ports: {sql: 5432}
    probe: {notify: true, start_timeout: 5m} # clients wait until it has loaded its data
    before_stop: sleep 1 # lets clients that have just connected finish their login
    stop_signal: INT # after SIGTERM, PostgreSQL would wait for all clients to disconnect
    grace: 1m

  - id: backup
    files: ./backup.sh
    run: ./backup.sh
    schedule: "15 3 * * *"
    timeout: 1h
    user: postgres
    volumes: [dumps]
    apart_from: [postgres] # one lost disk must not take both the database and its dumps
    backup: {schedule: "30 3 * * *"} # add `to` to keep the dumps outside the cluster too
    uses: {DB: postgres}
    env: {KEEP: "7", PGPASSWORD: {secret: db/password}}
