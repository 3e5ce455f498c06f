#!/bin/sh
# Runs the files in migrations/ that the database has not recorded yet, in the order of
# their names. Your framework's migration tool can take the place of this script.
set -eu
export PGHOST="${DB%:*}" PGPORT="${DB##*:}" PGUSER=postgres PGDATABASE=app
sql() { psql --no-psqlrc --quiet --no-align --tuples-only --set ON_ERROR_STOP=1 "$@"; }

# This takes no lock, so an instance of the previous version can restart during a migration.
recorded=
exists=$(sql --command "select to_regclass('migrations')")
[ -z "$exists" ] || recorded=$(sql --command "select name from migrations")

for file in migrations/*.sql; do
	if echo "$recorded" | grep -qxF "$file"; then
		continue
	fi
	# A migration and its record are one transaction. Other instances wait for the lock,
	# and then find the record. The timeout releases the lock if this machine dies.
	sql --set file="$file" <<-'SQL'
		begin;
		set local client_min_messages = warning;
		set local idle_in_transaction_session_timeout = '10s';
		select pg_advisory_xact_lock(1) \gset
		create table if not exists migrations (name text primary key);
		insert into migrations values (:'file') on conflict do nothing;
		\if :ROW_COUNT
			\echo running :file
			\i :file
		\endif
		commit;
	SQL
done
