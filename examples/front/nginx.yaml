# One nginx in front of the shop (../shop.yaml), at port 80 of every node. nginx
# reads no variables, so it keeps a port of its own: `listen`. With `proxy` it
# learns the address of each visitor.
name: nginx
on_exhausted: {retry_after: 1m}
children:
  - id: proxy
    run: nginx -p examples/front -c nginx.conf -e stderr
    ports:
      http: {at: 7470, listen: 7471, publish: 80, proxy: true}
    uses: {PAGE: shop/page}
    reload: SIGHUP
    stop_signal: QUIT # it finishes what it is answering
