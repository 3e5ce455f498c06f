#!/bin/sh
# The first process of a machine. The arguments are the machine's number and a folder for its disk.
set -eu
hostname localhost # sudo looks the name up
mkdir -p /run/selfware
mount -t tmpfs -o mode=755 tmpfs /run/selfware
mount --bind "$2" /var/lib
mount --bind /run/lab/bin /usr/local/bin
mount --bind /run/lab/passwd /etc/passwd
mount --bind /run/lab/sudoers /etc/sudoers
/usr/sbin/sshd -D -e -o LogLevel=ERROR -f /run/lab/sshd_config &

export SELFWARE_DATA=/var/lib/selfware
if [ "$1" = 1 ]; then
	selfware-node init --no-run --name n1 --bind 10.0.0.1 --profile lan
	selfware-node token >/run/lab/token
else
	selfware-node join 10.0.0.1 --token-file /run/lab/token --no-run --name "n$1" --bind "10.0.0.$1"
fi
selfware-node run &
echo $! >/run/selfware/pid
wait $!
exec sleep 1200
