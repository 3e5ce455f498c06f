# Keeps a reserved IP of DigitalOcean on a node that can serve your sites. Put your address below,
# and store an API token with the scopes reserved_ip:read, reserved_ip:update and droplet:read:
#
#   selfware-node secret set address/token < token.txt
#
# This example has run only against a mock of the provider's API. See docs/guides/https.md.
name: address
children:
  - id: claim
    env: {ADDRESS: 203.0.113.10}
    secrets: {token: address/token}
    files: ./claim.py
    run: ./claim.py digitalocean /run/floating-ip-$(ADDRESS)
    user: root
    capabilities: []
    exclusive: true
    move_on: [75]
    on_exhausted: {retry_after: 10s}
    # The script writes "ok" or its current problem to this file, and to its log.
    before_start: rm -f /run/floating-ip-$(ADDRESS)
    readiness:
      exec: grep -qx ok /run/floating-ip-$(ADDRESS)
      interval: 2s
