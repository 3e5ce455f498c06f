#!/usr/bin/env bash
# Builds the root file systems for the images of "make test-app ONLY=wordpress". Run it as root on Debian 12. The
# packages come from the mirrors in this machine's apt sources.
#
# The archives are in bin/wordpress, and are used again until this script changes. Delete that folder to get Debian's
# latest updates.
set -euo pipefail
export PATH="$PATH:/usr/sbin:/sbin"
umask 022

script=$(realpath "$0")
cache=${script%/scripts/*}/bin/wordpress
release=bookworm

say() { printf 'wordpress-roots: %s\n' "$*" >&2; }
fail() { say "$*"; exit 1; }

# mirror prints the address of the apt source with a label.
# shellcheck disable=SC2016 # apt expands the field
mirror() { apt-get indextargets --format '$(REPO_URI)' "Label: $1" | sed -n 1p; }

sources() {
	local main security
	[ -n "$(mirror Debian)" ] || apt-get update -q >&2
	main=$(mirror Debian) security=$(mirror Debian-Security)
	[ -n "$main" ] || fail "this machine's apt sources have no Debian mirror; add one"
	echo "deb $main $release main"
	[ -z "$security" ] || echo "deb $security $release-security main"
}

# build takes the name of an archive, and the packages that it has besides the essential ones.
build() {
	local archive=$cache/$1.tar
	[ ! -e "$archive" ] || return 0
	[ "$(id -u)" = 0 ] || fail "building $archive needs root"
	say "building $archive"
	unshare --mount mmdebstrap --quiet --mode=root --variant=essential --format=tar --include="$2" --dpkgopt=force-unsafe-io \
		--dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' "$release" "$archive.new" - <<<"$mirrors"
	mv "$archive.new" "$archive"
}

mkdir -p "$cache"
exec 9>"$cache/lock" && flock 9
if ! cmp -s "$script" "$cache/recipe"; then
	rm -f "$cache"/*.tar
	cp "$script" "$cache/recipe"
fi
mirrors=$(sources)
build mariadb mariadb-server & builds=($!)
build nginx nginx & builds+=($!)
# The package wordpress depends on a web server, and would otherwise get Apache.
build wordpress wordpress,wordpress-theme-twentytwentythree,php-fpm,php-xml,nginx & builds+=($!)
failed=0
for pid in "${builds[@]}"; do wait "$pid" || failed=1; done
exit "$failed"
