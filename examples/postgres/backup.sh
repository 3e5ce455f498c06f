#!/bin/sh
# Dumps the running database into the volume, and keeps the newest $KEEP dumps.
# With the argument "list", it lists them. With "restore NAME", it restores one.
set -eu
export PGHOST="${DB%:*}" PGPORT="${DB##*:}" PGUSER="${PGUSER:-postgres}" PGDATABASE="${PGDATABASE:-app}"
export PGOPTIONS=--client-min-messages=warning
cd "$VOLUME_DUMPS"

case "${1:-dump}" in
dump)
	name=$(date -u +%Y%m%d-%H%M%S.%3N).dump
	pg_dump --format custom --file unfinished
	mv unfinished "$name"
	sync .
	ls -r -- *.dump | tail -n "+$((KEEP + 1))" | xargs -r rm --
	echo "$name"
	;;
list)
	find . -name '*.dump' | cut -c 3- | sort
	;;
restore)
	# The database is replaced only after the whole dump has been read into another one.
	dropdb --if-exists restored
	createdb restored
	pg_restore --dbname restored --exit-on-error "${2:?give the name of a dump}"
	dropdb --if-exists --force "$PGDATABASE"
	psql --no-psqlrc --quiet --dbname postgres --command "alter database restored rename to \"$PGDATABASE\""
	echo "restored $2"
	;;
*)
	echo "unknown argument $1; use list, or restore NAME" >&2
	exit 2
	;;
esac
