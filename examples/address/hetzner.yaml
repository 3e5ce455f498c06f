# Keeps a floating IP of Hetzner Cloud on a node that can serve your sites. Put your address below,
# and store an API token with the permission "Read & Write":
#
#   selfware-node secret set address/token < token.txt
#
# This example has run only against a mock of the provider's API. See docs/guides/https.md.
name: address
# An instance is ready only if one of the two has the address, so they are updated together.
update: {parallel: 2}
children:
  - id: claim
    env: {ADDRESS: 203.0.113.10}
    secrets: {token: address/token}
    files: ./claim.py
    run: ./claim.py hetzner 7390
    user: root
    capabilities: [net_admin]
    # The instances watch each other at the ports 7390 and 7391. If you change `at`, change `run` too.
    replicas: 2
    ports: {state: {at: 7390, each: true}}
    move_on: [75]
    # The log says why an instance is not ready.
    readiness:
      http: http://127.0.0.1:$(PORT)/
      interval: 2s
