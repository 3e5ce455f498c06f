#!/bin/sh
# Creates the database at the first start, and then runs MariaDB as the user mysql. The arguments are options for it.
set -eu
find /var/lib/mysql ! -user mysql -exec chown mysql: {} +
if [ ! -d /var/lib/mysql/mysql ]; then
	mariadb-install-db --user=mysql --skip-test-db
	mariadbd --user=mysql --bootstrap <<-SQL
		FLUSH PRIVILEGES;
		CREATE DATABASE $MARIADB_DATABASE;
		GRANT ALL ON $MARIADB_DATABASE.* TO '$MARIADB_USER'@'%' IDENTIFIED BY '$MARIADB_PASSWORD';
	SQL
fi
exec setpriv --reuid mysql --regid mysql --init-groups mariadbd "$@"
