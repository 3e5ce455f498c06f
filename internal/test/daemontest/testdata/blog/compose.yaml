services:
  db:
    build: ./db
    image: blog/mariadb
    restart: unless-stopped
    command: --max-allowed-packet=64M
    environment:
      MARIADB_DATABASE: wordpress
      MARIADB_USER: wordpress
      MARIADB_PASSWORD: ${DB_PASSWORD}
    volumes:
      - db:/var/lib/mysql
    healthcheck:
      test: [CMD, mariadb-admin, ping, --protocol=tcp]
      interval: 5s
      retries: 24

  wordpress:
    build:
      context: ./wordpress
      args: {RELEASE: "${RELEASE}"}
    image: blog/wordpress
    restart: unless-stopped
    depends_on:
      db: {condition: service_healthy}
    environment: &database
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: wordpress
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD: ${DB_PASSWORD}
    volumes:
      - html:/var/www/html

  nginx:
    build: ./nginx
    image: blog/nginx
    restart: unless-stopped
    depends_on: [wordpress]
    ports: ["80:80"]
    volumes:
      - html:/var/www/html:ro
      - ./site.conf:/etc/nginx/conf.d/default.conf:ro

  # It uses the image that the service wordpress builds. Like most such loops, it ignores the stop signal.
  cron:
    image: blog/wordpress
    restart: unless-stopped
    user: www-data
    depends_on: [wordpress]
    environment: *database
    entrypoint: [sh, -c, "while true; do sleep 5; php wp-cron.php; done"]
    volumes:
      - html:/var/www/html

volumes:
  db:
  html:
