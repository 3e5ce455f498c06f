#!/bin/sh
# The first process of a machine. The argument is the machine's number.
set -eu
hostname localhost # sudo looks the name up
mkdir -p /run/selfware
for dir in /run/selfware /var/lib; do mount -t tmpfs -o mode=755 tmpfs $dir; done
mount --bind /run/lab/bin /usr/local/bin
mount --bind /run/lab/passwd /etc/passwd
mount --bind /run/lab/sudoers /etc/sudoers
/usr/sbin/sshd -f /run/lab/sshd_config

export SELFWARE_DATA=/var/lib/selfware
if [ "$1" = 1 ]; then
	selfware-node init --no-run --name n1 --bind 10.0.0.1
	selfware-node token >/run/lab/token
else
	selfware-node join 10.0.0.1 --token-file /run/lab/token --no-run --name "n$1" --bind "10.0.0.$1"
fi
selfware-node run &
echo $! >/run/selfware/pid
wait
exec sleep 1200
