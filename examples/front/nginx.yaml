# One nginx in front of the shop (../shop.yaml), reachable on port 80 of every node.
# nginx cannot read its port from a variable, so `listen` names the fixed port that it
# uses. With `proxy: true`, it receives each client's address through the PROXY protocol.
# The shop's url uses port 80 too, so first run: selfware-node urls set --ports 7080,7443
name: nginx
children:
  - id: proxy
    run: nginx -p examples/front -c nginx.conf -e stderr
    ports:
      http: {at: 7470, listen: 7471, publish: 80, proxy: true}
    uses: {PAGE: shop/page}
    reload: SIGHUP
    stop_signal: QUIT # nginx finishes the requests in progress
