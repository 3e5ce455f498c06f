name: window
restart_policy: {max_restarts: 3, max_seconds: 86400}
children:
  - {id: worker, run: [sleep, "100000"]}
