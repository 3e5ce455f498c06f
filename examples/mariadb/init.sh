#!/bin/sh
# Creates the database and the user app, unless the volume has a database. The folder
# gets its final name last, so an attempt that was interrupted is simply repeated.
set -eu
cd "$VOLUME_DATA"
[ ! -d db ] || exit 0

rm -rf new
if [ -n "$(ls -A)" ]; then
	echo "$VOLUME_DATA is not empty, but has no folder named db" >&2
	exit 1
fi
mariadb-install-db --no-defaults --datadir="$PWD/new" --skip-test-db --skip-name-resolve
password=$(sed "s/['\\]/&&/g" "$CREDENTIALS_DIRECTORY/password")
/usr/sbin/mariadbd --no-defaults --datadir="$PWD/new" --bootstrap <<SQL
flush privileges;
create database app character set utf8mb4;
grant all on app.* to app identified by '$password';
SQL
mv new db
sync .
