x-app: &app
  image: notes-app
  restart: unless-stopped
  stop_grace_period: 1s
  environment:
    DATABASE_URL: http://notes:${PASSWORD}@db:5432/cgi-bin

services:
  db:
    build: {context: ., target: db}
    restart: unless-stopped
    stop_grace_period: 1s
    secrets: [users]
    volumes: ["./data:/data"]
    healthcheck: {test: pidof httpd}
  migrate:
    <<: *app
    restart: "no"
    command: sh -c 'wget -qO- $$DATABASE_URL/add && echo migrated to $$(cat /release)'
    depends_on:
      db: {condition: service_healthy}
  web:
    <<: *app
    build: .
    ports: ["8080:8000"]
    depends_on:
      migrate: {condition: service_completed_successfully}
  worker:
    <<: *app
    command: sh -c 'date > /code/tmp/started && date > /code/log/started && exec sleep 86400'
    volumes: [".:/code"]
    depends_on:
      migrate: {condition: service_completed_successfully}

secrets:
  users: {file: ./users}
