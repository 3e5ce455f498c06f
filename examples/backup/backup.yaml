# Saves the cluster's state and the files of its trees into a volume every night, and
# keeps the last backups. See docs/guides/backup.md.
#
# The job has no `user`: as root, it may use the socket of its node without a credential.
name: backup
children:
  - id: cluster
    files: ./save.sh
    run: ./save.sh --data /var/lib/selfware
    schedule: "45 3 * * *"
    timeout: 1h
    volumes: [saved]
    env: {KEEP: "7"}
