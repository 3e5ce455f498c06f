# A small service with a process, a host name and a volume for each customer.
# The customers are not in this file: you add and remove them while the tree runs.
#
#   selfware-node dev examples/tenants.yaml
#
# Then, in another terminal, with the --data flag that dev prints:
#
#   selfware-node instances add saas/tenants acme bolt --wait
#   curl http://acme.saas.localhost:7080/
#   selfware-node instances remove saas/tenants bolt --purge

name: saas
children:
  - id: tenants
    pool:
      named: true
      max: 1000
      template:
        # This stands for your application. It serves the customer's folder.
        run: [busybox, httpd, -f, -p, "127.0.0.1:$(PORT)", -h, "$(VOLUME_DATA)"]
        before_start: [sh, -c, 'echo "$SELFWARE_INSTANCE started: $SELFWARE_START_REASON" >> "$VOLUME_DATA/index.html"']
        volumes: [data]
        ports: {http: {at: 7460, url: "http://$(SELFWARE_INSTANCE).saas.localhost"}}
        idle: 5s          # a real service would wait longer, such as 15m
        exclusive: true   # a customer's process never runs twice
