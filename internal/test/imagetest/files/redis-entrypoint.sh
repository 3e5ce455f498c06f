#!/bin/sh
set -e
case $1 in -* | *.conf) set -- redis-server "$@" ;; esac
[ "$1" = redis-server ] || exec "$@"

if [ "$(id -u)" = 0 ]; then
	chown -R redis .
	exec setpriv --reuid redis --regid redis --clear-groups "$0" "$@"
fi
# The official image is compiled with this default, so that other containers can connect.
exec "$@" --protected-mode no
