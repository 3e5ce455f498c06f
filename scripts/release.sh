#!/usr/bin/env bash
# Makes deb, rpm, tar.gz and the client for macOS for each architecture, with SBOMs and SHA256SUMS. The same
# commit and the same versions of Go, dpkg and rpm give the same bytes, in any folder and at any time.
#
#   scripts/release.sh [FOLDER]     (dist/VERSION); it must be empty or missing
#
# VERSION            such as v1.2.3 or v1.2.3-rc1 (the tag of the commit; else the source's version, time and commit)
# ARCHES             (amd64 arm64)
# SOURCE_DATE_EPOCH  time of all files (that of the commit)
# MAINTAINER         name and address in the packages
set -euo pipefail
out=${1:+$(realpath -m "$1")}
cd "$(dirname "$0")/.."
umask 022
export LC_ALL=C TZ=UTC CGO_ENABLED=0 GOFLAGS='-trimpath -buildvcs=false' GOAMD64=v1 GOARM64=v8.0
go=${GO:-go}
arches=${ARCHES:-amd64 arm64}
maintainer=${MAINTAINER:-The selfware authors <selfware@users.noreply.github.com>}
declare -A rpm_arch=([amd64]=x86_64 [arm64]=aarch64)

say() { printf 'release: %s\n' "$*" >&2; }
fail() { say "cannot $*"; exit 1; }

version_of_commit() {
	local tag source commit
	if tag=$(git describe --tags --match 'v[0-9]*' --exact-match --dirty 2>/dev/null) && [[ $tag != *-dirty ]]; then
		echo "$tag"
		return
	fi
	source=$(sed -n 's/^const sourceVersion = "\(.*\)"$/\1/p' internal/cli/version.go)
	commit=$(git describe --always --exclude '*' --abbrev=12 --dirty=.dirty) || return
	echo "v$source+$(date +%Y%m%d%H%M%S -d "@$SOURCE_DATE_EPOCH").$commit"
}

# settle gives all files of a folder the time of the release.
settle() { find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +; }

# pack FOLDER NAME... prints a tar.gz.
pack() { tar -C "$1" --format=gnu --sort=name --owner=0 --group=0 --numeric-owner -c "${@:2}" | gzip -n; }

make_macos_client() {
	local root=$work/macos-$arch name=$work/out/selfware-macos_${number}_$arch
	GOOS=darwin GOARCH=$arch make -s build GO="$go" BIN="$root/selfware-node" VERSION="$version"
	install -m 644 -t "$root" "$work"/root/usr/share/doc/selfware/{copyright,third-party-notices.gz}
	settle "$root"
	pack "$root" copyright selfware-node third-party-notices.gz >"$name.tar.gz"
	$go run ./internal/dist sbom "$root/selfware-node" "$version" >"$name.cdx.json"
}

make_deb() {
	local root=$work/deb-$arch kib
	cp -a "$work/root" "$root"
	install -m 644 deploy/package/copyright "$root/usr/share/doc/selfware/copyright"
	install -D -m 644 deploy/package/lintian-overrides "$root/usr/share/lintian/overrides/selfware"
	printf 'selfware (%s) stable; urgency=medium\n\n  * Release %s.\n\n -- %s  %s\n' \
		"$number" "$version" "$maintainer" "$(date -R -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$root/usr/share/doc/selfware/changelog.gz"
	kib=$(find "$root" -type f -printf '%s\n' | awk '{ sum += int(($1 + 1023) / 1024) } END { print sum }')
	install -D -m 755 -t "$root/DEBIAN" deploy/package/{preinst,postinst,prerm,postrm}
	{
		cat deploy/package/control
		printf 'Version: %s\nArchitecture: %s\nMaintainer: %s\nInstalled-Size: %s\n' "$number" "$arch" "$maintainer" "$kib"
	} >"$root/DEBIAN/control"
	find "$root/etc" -type f -printf '/etc/%P\n' | sort >"$root/DEBIAN/conffiles"
	(cd "$root" && find usr -type f | sort | xargs -d '\n' md5sum >DEBIAN/md5sums)
	settle "$root"
	dpkg-deb --root-owner-group -Zgzip -z6 --build "$root" "$name.deb" >/dev/null
}

# The spec names no temporary folder, since rpm keeps a digest of it.
make_rpm() {
	SELFWARE_ROOT=$work/root rpmbuild -bb --quiet --target "${rpm_arch[$arch]}-linux" \
		-D "_topdir $work/rpm" -D "_dbpath $work/rpm/db" -D "_sourcedir $PWD/deploy/package" \
		-D "number $number" -D "packager $maintainer" deploy/package/selfware.spec >&2
	mv "$work/rpm/RPMS/${rpm_arch[$arch]}"/*.rpm "$work/out"
}

SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)} || fail "tell the time of the release without git: set SOURCE_DATE_EPOCH"
export SOURCE_DATE_EPOCH
version=${VERSION:-$(version_of_commit)} || fail "tell the version without git: set VERSION"
[[ $version =~ ^v?[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?(\+[0-9A-Za-z.]+)?$ ]] || fail "use the version \"$version\": write it as v1.2.3 or v1.2.3-rc1"
number=$(tr - '~' <<<"${version#v}") # for dpkg and rpm, 1.2.3~rc1 comes before 1.2.3
out=${out:-dist/$version}
[ -z "$(ls -A "$out" 2>/dev/null)" ] || fail "use $out: it is not empty; remove it"
for arch in $arches; do [ -n "${rpm_arch[$arch]-}" ] || fail "build for $arch: ARCHES may have amd64 and arm64"; done
for tool in dpkg-deb rpmbuild; do command -v $tool >/dev/null || fail "find $tool: install the packages dpkg and rpm"; done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/out"
make -s install GO="$go" BIN="$work/$($go env GOARCH)" VERSION="$version" DESTDIR="$work/root" PREFIX=/usr INIT=systemd
for arch in $arches; do
	say "$version for $arch"
	name=$work/out/selfware_${number}_$arch
	GOARCH=$arch make -s build GO="$go" BIN="$work/$arch" VERSION="$version"
	install -m 755 "$work/$arch" "$work/root/usr/bin/selfware-node"
	$go run ./internal/dist sbom "$work/$arch" "$version" >"$name.cdx.json"
	settle "$work/root"
	pack "$work/root" etc usr >"$name.tar.gz"
	make_deb
	make_rpm
	make_macos_client
done
(cd "$work/out" && sha256sum selfware* >SHA256SUMS)
mkdir -p "$out"
mv "$work/out"/* "$out"
say "the files are in $out"
