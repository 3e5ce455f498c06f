name: shop
children:
  - id: web
    run: python3 -m http.server --bind 127.0.0.1 $(PORT)
    ports: {http: {at: "127.0.173.100:17301", publish: 17302}}
  - id: api
    run: [sh, -c, 'echo "$DB $(cat $CREDENTIALS_DIRECTORY/key) $WEB"; exec sleep 100000']
    uses: {WEB: web}
    secrets: {key: shop/key}
    env: {DB: {secret: shop/db}}
  - {id: report, run: [sh, -c, 'echo "report $DB"'], env: {DB: {secret: shop/db}}, schedule: manual}
  - {id: yearly, run: "true", schedule: "15 3 1 7 *", time_zone: Europe/Berlin}
