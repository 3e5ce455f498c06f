#!/bin/sh
# Saves a backup of the cluster into the volume, and keeps the newest $KEEP backups.
# The arguments say which node to ask.
set -eu
cd "$VOLUME_SAVED"
selfware-node raft snapshot save --with-files "$@" unfinished
name=$(date -u +%Y%m%d-%H%M%S.%3N).backup
mv unfinished "$name"
sync .
ls -r -- *.backup | tail -n "+$((KEEP + 1))" | xargs -r rm --
echo "$name"
