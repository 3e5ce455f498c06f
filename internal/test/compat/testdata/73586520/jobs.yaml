edition: 2
name: jobs
children:
  - {id: print, run: printenv PASSWORD, schedule: manual, env: {PASSWORD: {encrypt: second-password}}}
