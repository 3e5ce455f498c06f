services:
  db:
    image: ${REGISTRY}/postgres:15
    environment:
      POSTGRES_USER: desk
      POSTGRES_PASSWORD: only-for-tests
    volumes:
      - db-data:/var/lib/postgresql/data
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "desk"]
      interval: 10s
    restart: unless-stopped

  migrate:
    image: ${REGISTRY}/desk:${RELEASE}
    command: python3 desk.py
    environment:
      DATABASE_URL: postgres://desk:only-for-tests@${DATABASE:-db/desk}
    depends_on:
      db:
        condition: service_healthy

  web:
    image: ${REGISTRY}/desk:${RELEASE}
    command: gunicorn --bind 0.0.0.0:8000 --preload ${WEB_MODULE:-desk}:app
    environment:
      DATABASE_URL: postgres://desk:only-for-tests@${WEB_DATABASE:-db/desk}
    ports:
      - "8080:8000"
    depends_on:
      migrate:
        condition: service_completed_successfully
    restart: unless-stopped

volumes:
  db-data:
