# HAProxy in front of the shop (../shop.yaml), at port 80 of every node. With
# `proxy` it learns the address of each visitor.
name: haproxy
on_exhausted: {retry_after: 1m}
children:
  - id: proxy
    run: haproxy -Ws -f examples/front/haproxy.cfg
    each_node: true
    ports:
      http: {at: 7470, publish: 80, proxy: true}
    uses: {PAGE: shop/page}
    probe: {notify: true}
    reload: SIGUSR2
    stop_signal: USR1 # it finishes what it is answering
