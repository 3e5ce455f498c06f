name: shop
services:
  web:
    build: .
    restart: always
    ports: ["8000:8000"]
    environment: {DATABASE_URL: "postgres://postgres:${DB_PASSWORD}@db:5432/postgres"}
    depends_on: {db: {condition: service_healthy}}
    x-selfware:
      url: https://shop.example.com
      replicas: 3
  db:
    image: postgres:17
    restart: always
    environment: {POSTGRES_PASSWORD: "${DB_PASSWORD}"}
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD, pg_isready, -U, postgres, -h, 127.0.0.1]}
    x-selfware:
      mirror: 4GiB
      backup: {schedule: "@hourly"}
volumes:
  data:
