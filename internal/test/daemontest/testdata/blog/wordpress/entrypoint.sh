#!/bin/sh
# Copies WordPress into an empty volume, and then runs its arguments.
set -eu
if [ ! -e wp-config.php ]; then
	# Debian links to files of other packages, which the container of nginx does not have.
	tar -C /usr/share/wordpress --dereference --exclude=./wp-config.php --exclude=./.htaccess -c . | tar -x
	cp -RL /var/lib/wordpress/wp-content/themes wp-content/
	cp /usr/local/etc/wp-config.php .
	chown -R www-data: .
fi
exec "$@"
