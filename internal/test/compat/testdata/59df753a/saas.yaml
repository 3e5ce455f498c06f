name: saas
children:
  - id: tenants
    pool:
      named: true
      max: 10
      template:
        run: [sh, -c, 'echo $SELFWARE_FENCE >>$VOLUME_DATA/fences; exec sleep 100000']
        volumes: [data]
