#!/usr/bin/env bash
# Provides the base images of the Dockerfile, golang:1.27-bookworm and debian:bookworm-slim. It keeps an image
# that exists, and pulls a missing one. If that fails, it builds the image from Debian's packages and this
# machine's Go, which takes about a minute. With --make it never contacts a registry; the tests use that.
#
#   scripts/build-base-images.sh [--make]
#
# SELFWARE_MIRROR   Debian mirror          (http://deb.debian.org/debian)
# SELFWARE_CACHE    where packages are kept (~/.cache/selfware)
set -euo pipefail

suite=bookworm
run_image=debian:$suite-slim
go_image=golang:1.27-$suite
mirror=${SELFWARE_MIRROR:-http://deb.debian.org/debian}
cache=${SELFWARE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/selfware}
export PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"

say() { printf 'build-base-images: %s\n' "$*" >&2; }
fail() { say "cannot $*"; exit 1; }

pull=1
case "${1-}" in
'') ;;
--make) pull= ;;
*) say "usage: scripts/build-base-images.sh [--make]"; exit 2 ;;
esac

exists() { docker image inspect "$1" >/dev/null 2>&1; }

# have says whether an image is there, or can be had without making it.
have() {
	exists "$1" && return
	[ -n "$pull" ] || return 1
	say "pulling $1"
	if command -v timeout >/dev/null; then
		timeout 300 docker pull -q "$1" >&2
	else # as on a Mac
		docker pull -q "$1" >&2
	fi
}

# debian makes a minimal root file system in $1. Like the official image, it has no root certificates.
debian() {
	[ "$(uname)" = Linux ] || fail "make images except on Linux: let Docker pull $run_image and $go_image"
	[ "$(id -u)" = 0 ] || fail "make images without root: run scripts/build-base-images.sh as root, or without --make to pull them"
	if ! command -v debootstrap >/dev/null; then
		say "installing debootstrap"
		apt-get install -q -y --no-install-recommends debootstrap >&2 ||
			{ apt-get update -q >&2 && apt-get install -q -y --no-install-recommends debootstrap >&2; } ||
			fail "make images without debootstrap: apt-get install debootstrap"
	fi
	mkdir -p "$cache/packages"
	debootstrap --variant=minbase --cache-dir="$cache/packages" \
		"$suite" "$1" "$mirror" >"$cache/debootstrap.log" 2>&1 ||
		fail "make $run_image: see $cache/debootstrap.log"
	rm -rf "$1"/var/cache/apt/* "$1"/var/lib/apt/lists/* "$1"/usr/share/{doc,man,locale}/*
}

# go_root prints the folder of this machine's Go 1.27. Any other Go downloads the version that go.mod names.
go_root() {
	local version
	version=$(go env GOVERSION) || fail "make $go_image: there is no working Go on this machine"
	if [[ $version == go1.27* ]]; then
		go env GOROOT
	else
		version=$(sed -n 's/^toolchain //p' "$(dirname "$0")/../go.mod")
		GOTOOLCHAIN=$version go env GOROOT || fail "make $go_image: the download of $version failed"
	fi
}

make_run_image() {
	say "making $run_image from $mirror"
	work=$(mktemp -d)
	trap 'rm -rf "$work"' EXIT
	debian "$work/root"
	tar -C "$work/root" --one-file-system -c . |
		docker import -c 'CMD ["bash"]' -m "made by selfware/scripts/build-base-images.sh" - "$run_image" >/dev/null
}

# make_go_image adds Go and this machine's root certificates to the run image. With those, it can reach
# the module proxy wherever this machine can. It has no C compiler, as we use no cgo.
make_go_image() {
	local root container certificates=etc/ssl/certs/ca-certificates.crt
	root=$(go_root)
	[ -f "/$certificates" ] || fail "make $go_image without root certificates: apt-get install ca-certificates"
	say "making $go_image from $root"
	container=$(docker create "$run_image")
	tar -C "$root" --exclude=./test --exclude=./doc --exclude=./api --transform 's,^\.,go,' -c . |
		docker cp - "$container:/usr/local" >/dev/null
	tar -C / --dereference -c "$certificates" | docker cp - "$container:/" >/dev/null
	docker commit -m "made by selfware/scripts/build-base-images.sh" \
		-c 'ENV GOPATH=/go GOTOOLCHAIN=local PATH=/go/bin:/usr/local/go/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' \
		-c 'WORKDIR /go' "$container" "$go_image" >/dev/null
	docker rm "$container" >/dev/null
}

command -v docker >/dev/null || fail "make images: there is no docker"
docker info >/dev/null 2>&1 || fail "make images: docker does not answer"
have "$run_image" || make_run_image
have "$go_image" || make_go_image
