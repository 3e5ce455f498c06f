#!/bin/sh
# Dumps the running database into the volume, and keeps the newest $KEEP dumps.
# With the argument "list", it lists them. With "restore NAME", it restores one.
# A dump is consistent for InnoDB tables. It is not compressed, so that a
# repository stores its unchanged parts once.
set -eu
cd "$VOLUME_DUMPS"

connect() {
	program=$1
	shift
	"$program" --no-defaults --protocol=tcp --host="${DB%:*}" --port="${DB##*:}" --user="$DB_USER" --max-allowed-packet=1G "$@"
}

case "${1:-dump}" in
dump)
	name=$(date -u +%Y%m%d-%H%M%S.%3N).sql
	connect mariadb-dump --single-transaction --routines --events --hex-blob --add-drop-database --databases "$DB_NAME" >unfinished
	sync unfinished
	mv unfinished "$name"
	sync .
	ls -r -- *.sql | tail -n "+$((KEEP + 1))" | xargs -r rm --
	echo "$name"
	;;
list)
	find . -name '*.sql' | cut -c 3- | sort
	;;
restore)
	# The dump begins by dropping the database, so it must be whole.
	name=${2:?give the name of a dump}
	if ! tail -n 1 -- "$name" | grep -q '^-- Dump completed'; then
		echo "$name is not a complete dump; the database is unchanged" >&2
		exit 1
	fi
	connect mariadb <"$name"
	echo "restored $name"
	;;
*)
	echo "unknown argument $1; use list, or restore NAME" >&2
	exit 2
	;;
esac
