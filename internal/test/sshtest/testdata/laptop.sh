#!/bin/sh
# Prepares the networks, keys and configuration files in /run/lab. The argument is selfware-node.
set -eu
mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/lab/bin /run/lab/home /run/sshd
cp "$1" /run/lab/bin/selfware-node
cd /run/lab

ip route flush default
for net in public private; do ip link add $net up type bridge; done
ip address add 203.0.113.100/24 dev public
ip address add 2001:db8::100/64 dev public nodad
for n in 1 2 3; do
	ip netns add n$n
	ip -n n$n link set lo up
	for net in public private; do
		ip link add $net$n up master $net type veth peer name $net netns n$n
		ip -n n$n link set $net up
	done
	ip -n n$n address add 203.0.113.$n/24 dev public
	ip -n n$n address add 2001:db8::$n/64 dev public nodad
	ip -n n$n address add 10.0.0.$n/24 dev private
done

for key in host user restricted; do ssh-keygen -q -t ed25519 -N '' -f $key; done
echo "restrict,command=\"selfware-node __dial\" $(cat restricted.pub)" | cat - user.pub >authorized_keys
echo "*,!unknown $(cat host.pub)" >known_hosts
echo 'printf "Welcome\nto this machine"' >home/.bashrc
echo 'admin ALL=(ALL) NOPASSWD: ALL' >sudoers
chmod 440 sudoers
cat >passwd <<END
root:*:0:0::/run/lab/home:/bin/bash
admin:*:2001:2001::/run/lab/home:/bin/bash
ann:*:2002:2002::/run/lab/home:/bin/bash
jump:*:2003:2003::/run/lab/home:/bin/false
sshd:*:2004:2004::/run/sshd:/bin/false
END
cat >sshd_config <<END
Port 22
Port 2222
HostKey /run/lab/host
AuthorizedKeysFile /run/lab/authorized_keys
PasswordAuthentication no
PidFile none
AllowTcpForwarding no
AllowStreamLocalForwarding no
Match User jump
	AllowTcpForwarding local
END
cat >ssh_config <<END
UserKnownHostsFile /run/lab/known_hosts
IdentityAgent none
Host hidden
	HostName 10.0.0.3
	ProxyJump jump@203.0.113.2
	RequestTTY force
	RemoteCommand false
	ForwardAgent yes
Host unknown
	HostName 203.0.113.2
	HostKeyAlias unknown
Host restricted
	HostName 203.0.113.2
	IdentityFile /run/lab/restricted
Host * !restricted
	IdentityFile /run/lab/user
END
# ssh does not look for its configuration in $HOME.
printf '#!/bin/sh\nexec %s -F /run/lab/ssh_config "$@"\n' "$(command -v ssh)" >bin/ssh
chmod 755 bin/ssh
