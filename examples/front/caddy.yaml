# Caddy in front of the shop (../shop.yaml), on port 80 of every node. The Caddyfile
# does not need to change when the shop's page moves to another node.
# The shop's url uses port 80 too, so first run: selfware-node urls set --ports 7080,7443
name: caddy
children:
  - id: proxy
    run: caddy run --config examples/front/Caddyfile
    each_node: true
    ports:
      http: {at: 7470, publish: 80}
    uses: {PAGE: shop/page}
