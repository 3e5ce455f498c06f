edition: 2
name: site
children:
  - id: web
    files: ./web
    run: [sh, serve]
    replicas: 3
    update: {canary: 1, min_ready: 100ms, order: stop_first}
  - id: notes
    run: sleep 100000
    user: nobody
    env: {DB: {secret: site/db}}
    volumes: [notes]
  - id: box
    image: docker-archive:image.tar
    mounts: {/bin/busybox: {host: /bin/busybox, read_only: true}, /conf: ./conf}
    volumes: {box: /data}
    ports: {echo: {at: 7000, publish: 17303}}
    grace: 100ms
