name: draft
x-box: &box
  image: docker-archive:../51ca6fd5/image.tar
  stop_grace_period: 100ms
  x-selfware: {mounts: {/bin/busybox: {host: /bin/busybox, read_only: true}}}
services:
  migrate:
    <<: *box
    command: [sh, -c, "exit 2"]
  web:
    <<: *box
    restart: always
    depends_on: {migrate: {condition: service_completed_successfully}}
