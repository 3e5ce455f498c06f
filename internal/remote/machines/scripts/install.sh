# SECONDS DIGEST KIND BINARY LEVEL RELEASE [MODE PATH TEXT]... installs the upload, and switches a running node to it.
# KIND is package, binary, or extract for the binary inside a package. LEVEL is that of RELEASE, the oldest that may be
# installed. The other arguments are files that go with the binary.
take_lock "$1"
kind=$3 binary=$4 oldest_level=$5 oldest_release=$6
[ -e "$work/upload" ] && [ "$(digest "$work/upload")" = "$2" ] || fail "another installation has run on this machine meanwhile"
shift 6
trap 'rm -f "$binary.new" "$binary.previous" "$work/selfware.deb" "$work/hold-level"' EXIT
was_running() { [ -e "$binary.previous" ]; }

# The node goes back to its previous binary by itself, but would start the new binary after a reboot.
restore_and_fail() {
	if was_running; then
		mv "$binary.previous" "$binary" && sync "$binary"
		if [ -e "$work/hold-level" ]; then cp -p "$work/hold-level" "$data/"; else rm -f "$data/hold-level"; fi
	fi
	fail_with_log
}

if [ "$kind" = binary ]; then
	cp "$work/upload" "$binary.new"
else
	dpkg-deb --fsys-tarfile "$work/upload" | tar -xO ./usr/bin/selfware-node >"$binary.new"
fi
chmod 755 "$binary.new"
logged "$binary.new" version --json || fail "the binary does not run on this machine: $(cat "$work/log")"
level=$(sed -n 's/.*"level": *\([0-9]*\).*/\1/p' "$work/log")
[ "${level:-0}" -ge "$oldest_level" ] || fail "the binary is version $("$binary.new" version); use version $oldest_release or later"

rm -f "$binary.previous" "$work/hold-level"
[ ! -e "$data/hold-level" ] || cp -p "$data/hold-level" "$work/"
if systemctl is-active -q selfware-node; then install -m 755 "$(running_binary)" "$binary.previous"; fi

if [ "$kind" = package ]; then
	# The package reloads the node, and cannot pass --hold, which creates this file.
	if was_running; then : >"$data/hold-level"; fi
	ln -f "$work/upload" "$work/selfware.deb"
	apt_install --reinstall --allow-downgrades "$work/selfware.deb" || restore_and_fail
	if was_running; then cmp -s "$(running_binary)" "$binary" || restore_and_fail; fi
else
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
