# MariaDB in a volume, and a job that keeps its last dumps on another node. Every
# node needs the package mariadb-server. See docs/guides/backup.md.
#
#   selfware-node secret set db/password
#   selfware-node apply examples/mariadb/db.yaml --wait
#   selfware-node run-job db/dump                  # makes a dump now
#   selfware-node run-job db/dump -- list
#   selfware-node run-job db/dump -- restore NAME  # stop the database's clients first
name: db
children:
  - id: mariadb
    files: ./init.sh
    before_start: {run: ./init.sh, timeout: 5m} # creates the database at the first start
    run: /usr/sbin/mariadbd --no-defaults --datadir=$(VOLUME_DATA)/db --bind-address=127.0.0.1 --port=$(PORT) --socket=
    user: mysql
    volumes: [data]
    secrets: {password: db/password}
    ports: {sql: 3306}
    probe: {notify: true, start_timeout: 5m} # clients wait until it has loaded its data
    grace: 1m

  - id: dump
    files: ./backup.sh
    run: ./backup.sh
    schedule: "15 3 * * *"
    timeout: 1h
    user: mysql
    volumes: [dumps]
    apart_from: [mariadb] # one lost disk must not take both the database and its dumps
    backup: {schedule: "30 3 * * *"} # add `to` to keep the dumps outside the cluster too
    uses: {DB: mariadb}
    env: {KEEP: "7", DB_USER: app, DB_NAME: app, MYSQL_PWD: {secret: db/password}}
