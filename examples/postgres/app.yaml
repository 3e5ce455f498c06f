# An application that migrates its database before each new version starts. It needs
# db.yaml. See docs/guides/postgresql.md.
#
#   selfware-node secret set app/db      # the same password as db/password
#   selfware-node apply examples/postgres/app.yaml --wait
name: app
update: {deadline: 15m} # includes the time of the migration
children:
  - id: web
    files: ./app
    before_start: {run: ./migrate.sh, timeout: 10m}
    run: /usr/bin/python3 -m http.server --bind 127.0.0.1 $(PORT) # stands for your server
    user: nobody
    replicas: 2
    ports: {http: 8080}
    uses: {DB: db/postgres}
    env: {PGPASSWORD: {secret: app/db}}
