name: blog
x-selfware: {update: {min_ready: 100ms}}
x-selfware-volumes: {./pictures: data, ./cache: scratch, ./state.txt: scratch}
x-box: &box
  image: docker-archive:../51ca6fd5/image.tar
  stop_grace_period: 100ms
x-busybox: &busybox {/bin/busybox: {host: /bin/busybox, read_only: true}}
services:
  db:
    <<: *box
    restart: always
    hostname: primary
    expose: ["7000"]
    environment: {PASSWORD: "${PASSWORD}"}
    volumes: ["data:/data"]
    healthcheck: {test: [CMD, cat, /data/seed]}
    x-selfware: {mounts: *busybox, backup: {schedule: manual, max_pause: 1m}}
  migrate:
    <<: *box
    command: [sh, -c, 'echo $$0 >>/data/migrations', "${PASSWORD}"]
    volumes: ["data:/data"]
    depends_on: {db: {condition: service_healthy}}
    x-selfware: {mounts: *busybox}
  web:
    <<: *box
    restart: always
    command: [sh, -c, 'echo $$0 $$TOKEN | cat - /run/secrets/key >/www/word && exec busybox httpd -f -p 8000 -h /www', "${PASSWORD}"]
    env_file: web.env
    secrets: [key]
    expose: ["8000"]
    tmpfs: /www
    cap_drop: [NET_RAW]
    volumes: ["./pictures:/pictures", "./cache:/cache", "./state.txt:/state.txt"]
    mem_reservation: 8m
    depends_on: {migrate: {condition: service_completed_successfully}}
    x-selfware: {mounts: *busybox, url: https://blog.test}
volumes:
  data:
secrets:
  key: {file: key.txt}
