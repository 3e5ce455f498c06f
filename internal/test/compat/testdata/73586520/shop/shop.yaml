edition: 2
name: shop
children:
  - id: editor
    run: sleep 100000
    user: nobody
    nodes: [n1, outside]
    volumes: {pages: {shared: true}}
    backup: {schedule: manual, max_pause: 1m}
  - id: web
    run: busybox httpd -f -p 127.0.0.1:$(PORT) -h $(VOLUME_PAGES)
    user: nobody
    volumes: {pages: {shared: true}}
    ports:
      http: {at: 8001, url: https://private.test}
  - id: admin
    run: busybox httpd -f -p 127.0.0.1:$(PORT) -h $(VOLUME_PAGES)
    user: nobody
    volumes: {pages: {shared: true}}
    ports:
      http: {at: 8002, url: https://own.example.com, certificate: shop/certificate}
  - id: notes
    run: sleep 100000
    user: nobody
    nodes: [n2, outside]
    volumes: [notes]
    backup:
      schedule: manual
      max_pause: 1m
      to: /srv/repository
      keep: 3650d
      env: {RESTIC_PASSWORD: {secret: shop/restic}}
  - id: db
    run: sleep 100000
    user: nobody
    volumes: [db]
    mirror: 64MiB
