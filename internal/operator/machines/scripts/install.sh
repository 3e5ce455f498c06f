# SECONDS DIGEST KIND BINARY [MODE PATH TEXT]... installs the upload, and switches a running node to it. KIND is
# package, binary, or extract for the binary inside a package. The other arguments are files that go with the binary.
take_lock "$1"
kind=$3 binary=$4
[ -e "$work/upload" ] && [ "$(digest "$work/upload")" = "$2" ] || fail "another installation has run on this machine meanwhile"
shift 4
trap 'rm -f "$binary.new" "$binary.previous" "$work/selfware.deb"' EXIT
was_running() { [ -e "$binary.previous" ]; }

# The node goes back to its previous binary by itself, but would start the new binary after a reboot.
restore_and_fail() {
	if was_running; then mv "$binary.previous" "$binary" && sync "$binary"; fi
	fail_with_log
}

rm -f "$binary.previous"
if systemctl is-active -q selfware-node; then install -m 755 "$(running_binary)" "$binary.previous"; fi

if [ "$kind" = package ]; then
	# The package reloads the node, and cannot pass --hold, which creates this file.
	if was_running; then : >"$data/hold-level"; fi
	ln -f "$work/upload" "$work/selfware.deb"
	apt_install --reinstall --allow-downgrades "$work/selfware.deb" || restore_and_fail
	if was_running; then cmp -s "$(running_binary)" "$binary" || restore_and_fail; fi
else
	if [ "$kind" = extract ]; then
		dpkg-deb --fsys-tarfile "$work/upload" | tar -xO ./usr/bin/selfware-node >"$binary.new"
	else
		cp "$work/upload" "$binary.new"
	fi
	chmod 755 "$binary.new"
	logged "$binary.new" version || fail "the binary does not run on this machine: $(cat "$work/log")"
	getent group selfware >/dev/null || groupadd -r selfware
	sync "$binary.new"
	mv "$binary.new" "$binary"
	if was_running; then logged "$binary" upgrade --hold --data "$data" || restore_and_fail; fi
	while [ $# -gt 0 ]; do
		mkdir -p "${2%/*}"
		printf %s "$3" >"$2.new"
		chmod "$1" "$2.new"
		sync "$2.new"
		mv "$2.new" "$2"
		shift 3
	done
	systemctl daemon-reload
fi
rm -f "$work/upload" "$work"/part.*
