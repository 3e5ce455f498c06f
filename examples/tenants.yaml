# A process for each customer. The customers are not in this file: you add and
# remove them by name while the tree runs.
#
#   selfware-node dev examples/tenants.yaml
#
# Then, in another terminal, with the --data flag that dev prints:
#
#   selfware-node instances add saas/tenants acme bolt --wait
#   selfware-node exec saas/front -- sh -c 'socat -u UNIX:$TENANTS/acme -'
#   selfware-node instances remove saas/tenants bolt

name: saas
update: {parallel: 4, min_ready: 1s}   # a new version reaches four customers at a time

children:
  - id: tenants
    pool:
      named: true
      max: 1000
      template:
        run: [socat, -U, "TCP-LISTEN:$(PORT),bind=127.0.0.1,fork", "EXEC:echo hello from $(SELFWARE_INSTANCE)"]
        ports: {hello: 7460}
        exclusive: true   # a customer's process never runs twice
        grace: 1s

  # This child stands for your application. It reaches the customer acme at the Unix
  # socket $TENANTS/acme. A container would connect to acme.tenants.saas.internal:7460.
  - id: front
    run: sleep infinity
    uses: {TENANTS: tenants}
