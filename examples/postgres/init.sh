#!/bin/sh
# Creates the database unless the volume has one. The folder gets its final name last,
# so an attempt that was interrupted is simply repeated.
set -eu
cd "$VOLUME_DATA"
[ ! -d 15 ] || exit 0

# After an import of the wrong folder, an empty database would hide the mistake.
rm -rf new
if [ -n "$(ls -A)" ]; then
	echo "$VOLUME_DATA is not empty, but has no folder named 15" >&2
	exit 1
fi
PATH=/usr/lib/postgresql/15/bin:$PATH
initdb --encoding UTF8 --locale C.UTF-8 --auth scram-sha-256 --pwfile "$CREDENTIALS_DIRECTORY/password" new
echo "create database app" | postgres --single -D new -c exit_on_error=on postgres
mv new 15
sync .
