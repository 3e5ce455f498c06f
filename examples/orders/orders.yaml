# A complete application that relies on the defaults: it has no restart,
# update or placement policy. `make test-app` runs it through updates and failures.
#
# To try it, install nginx, gunicorn, redis-server and python3-redis on each node.
# `apply` brings the code and the configuration files, so one machine needs this folder:
#
#   printf change-me | selfware-node secret set orders/redis
#   selfware-node apply examples/orders/orders.yaml --wait
#   curl -X POST http://NODE/orders
#
# To deploy a new version, change the code in app/ and apply this file again.
#
# A load balancer should check /v1/ports/orders/nginx/health on port 7402 of each node.
name: orders
children:
  - id: redis
    files: ./redis.conf
    run: redis-server $(FILES)/redis.conf --port $(PORT) --dir $(VOLUME_DATA)
    volumes: [data] # `move` and `drain` take the data along
    user: redis
    ports: {redis: 6380}
    probe: {notify: true}
    exclusive: true

  - id: web
    files: ./app
    run: gunicorn --bind 127.0.0.1:$(PORT) --threads 8 --preload web:application
    user: www-data
    replicas: 3
    ports: {http: 8080}
    uses: {REDIS: redis}
    secrets: {redis: orders/redis}
    readiness: {http: "http://127.0.0.1:$(PORT)/ready"}

  - id: worker
    files: ./app
    run: /usr/bin/python3 -u worker.py
    user: www-data
    uses: {REDIS: redis}
    secrets: {redis: orders/redis}

  - id: report
    files: ./app
    run: /usr/bin/python3 report.py
    user: www-data
    schedule: every 10s
    uses: {REDIS: redis}
    secrets: {redis: orders/redis}

  - id: nginx
    files: ./nginx.conf
    run: nginx -c $(FILES)/nginx.conf -e stderr
    each_node: true
    ports:
      http: {at: 8000, listen: 8001, publish: 80}
    uses: {WEB: web}
    reload: SIGHUP
    stop_signal: QUIT # nginx finishes the requests in progress
