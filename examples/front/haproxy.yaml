# HAProxy in front of the shop (../shop.yaml), on port 80 of every node. With
# `proxy: true`, it receives each client's address through the PROXY protocol.
# The shop's url uses port 80 too, so first run: selfware-node urls set --ports 7080,7443
name: haproxy
children:
  - id: proxy
    run: haproxy -Ws -f examples/front/haproxy.cfg
    each_node: true
    ports:
      http: {at: 7470, publish: 80, proxy: true}
    uses: {PAGE: shop/page}
    probe: {notify: true}
    reload: SIGUSR2
    stop_signal: USR1 # HAProxy finishes the requests in progress
