name: jobs
children:
  - {id: print, run: printenv PASSWORD, schedule: manual, env: {PASSWORD: {encrypt: second-password}}}
