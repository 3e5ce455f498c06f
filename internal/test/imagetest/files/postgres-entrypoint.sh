#!/bin/bash
set -eo pipefail
shopt -s nullglob
case $1 in -*) set -- postgres "$@" ;; esac
[ "$1" = postgres ] || exec "$@"

# Root reads the files, because the user postgres may not be allowed to.
for name in POSTGRES_USER POSTGRES_PASSWORD POSTGRES_DB; do
	file=${name}_FILE
	if [ -n "${!file}" ]; then
		value=$(<"${!file}")
		export "$name=$value"
		unset "$file"
	fi
done
export POSTGRES_USER=${POSTGRES_USER:-postgres}
export POSTGRES_DB=${POSTGRES_DB:-$POSTGRES_USER}

mkdir -p "$PGDATA"
if [ "$(id -u)" = 0 ]; then
	chown -R postgres "$PGDATA" /var/run/postgresql
	exec setpriv --reuid postgres --regid postgres --clear-groups "$0" "$@"
fi
chmod 700 "$PGDATA"

run_sql() { psql --no-psqlrc --set ON_ERROR_STOP=1 --username "$POSTGRES_USER" "$@"; }

create_database() {
	local method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256} extra script
	if [ -z "$POSTGRES_PASSWORD" ] && [ "$method" != trust ]; then
		echo "There is no database yet. Set POSTGRES_PASSWORD to create one." >&2
		exit 1
	fi
	read -r -a extra <<<"$POSTGRES_INITDB_ARGS"
	# As in the official image, the password comes through /dev/fd, and clients on 127.0.0.1 need none.
	initdb --username "$POSTGRES_USER" --pwfile <(printf '%s\n' "$POSTGRES_PASSWORD") "${extra[@]}"
	echo "host all all all $method" >>"$PGDATA/pg_hba.conf"
	echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"

	pg_ctl --wait --options "-c listen_addresses=''" start
	[ "$POSTGRES_DB" = postgres ] || createdb --username "$POSTGRES_USER" "$POSTGRES_DB"
	for script in /docker-entrypoint-initdb.d/*; do
		# shellcheck disable=SC1090 # the scripts are the user's
		case $script in
		*.sql) run_sql --dbname "$POSTGRES_DB" --file "$script" ;;
		*.sh) if [ -x "$script" ]; then "$script"; else . "$script"; fi ;;
		esac
	done
	pg_ctl --wait --mode fast stop
}

[ -s "$PGDATA/PG_VERSION" ] || create_database
exec "$@"
