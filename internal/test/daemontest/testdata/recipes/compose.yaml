name: shop
x-selfware: {update: {min_ready: 2s}}
services:
  web:
    image: ${REGISTRY}/web:v1
    restart: always
    command: sh -c 'python3 desk.py && exec gunicorn --bind 0.0.0.0:8000 --preload desk:app'
    ports: ["8000:8000"]
    environment: {SCHEMA: "1", DATABASE_URL: "postgres://postgres:${DB_PASSWORD}@db:5432/postgres"}
    depends_on: {db: {condition: service_healthy}}
    x-selfware: {url: "http://desk.test"}
  db:
    image: ${REGISTRY}/postgres:17
    restart: always
    environment: {POSTGRES_PASSWORD: "${DB_PASSWORD}"}
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD, pg_isready, -U, postgres, -h, 127.0.0.1]}
    x-selfware:
      backup: {schedule: manual, max_pause: 20s, to: /srv/repository, env: {RESTIC_PASSWORD: "${RESTIC_PASSWORD}"}}
volumes:
  data:
  data18:
