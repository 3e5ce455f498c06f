# A complete application that relies on the defaults of edition 2: it has no restart,
# update or placement policy. `make test-app` runs it through updates and failures.
#
# To try it, run these commands as root on each node:
#
#   mkdir -p /srv/orders/v1 /srv/orders/etc
#   cp examples/orders/*.py /srv/orders/v1
#   cp examples/orders/*.conf /srv/orders/etc
#
# Then, on one node:
#
#   printf change-me | selfware-node secret set orders/redis
#   selfware-node apply examples/orders/orders.yaml --wait
#   curl -X POST http://NODE/orders
#
# A load balancer should check /v1/ports/orders/nginx/health on port 7402 of each node.
edition: 2
name: orders
children:
  - id: redis
    run: redis-server /srv/orders/etc/redis.conf --port $(PORT)
    dir: /var/lib/redis
    user: redis
    ports: {redis: 6380}
    probe: {notify: true}
    exclusive: true
    move_after: never # its data is on one node's disk

  - id: web
    run: gunicorn --bind 127.0.0.1:$(PORT) --threads 8 --preload web:application
    dir: /srv/orders/v1
    user: www-data
    replicas: 3
    ports: {http: 8080}
    uses: {REDIS: redis}
    secrets: {redis: orders/redis}
    readiness: {http: "http://127.0.0.1:$(PORT)/ready"}

  - id: worker
    run: /usr/bin/python3 -u worker.py
    dir: /srv/orders/v1
    user: www-data
    uses: {REDIS: redis}
    secrets: {redis: orders/redis}

  - id: report
    run: /usr/bin/python3 report.py
    dir: /srv/orders/v1
    user: www-data
    schedule: every 10s
    uses: {REDIS: redis}
    secrets: {redis: orders/redis}

  - id: nginx
    run: nginx -c /srv/orders/etc/nginx.conf -e stderr
    each_node: true
    ports:
      http: {at: 8000, listen: 8001, publish: 80}
    uses: {WEB: web}
    reload: SIGHUP
    stop_signal: QUIT # nginx finishes the requests in progress
