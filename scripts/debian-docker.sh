#!/usr/bin/env bash
# Unpacks Docker, Compose 2 and buildx of Debian 13 without installing them, and prints the folder that has them. The
# plugins are in its subfolder cli-plugins. The packages come from the mirrors in this machine's apt sources.
#
# The folder is used again. Delete it to get Debian's latest updates.
set -euo pipefail
# shellcheck source=scripts/lib/apt.sh
. "$(dirname "$0")/lib/apt.sh"

folder=$(realpath -m "$(dirname "$0")/../bin/debian-docker")
work=$folder.new

# run_apt runs apt-get with sources and lists of its own, so that those of the machine stay as they are.
run_apt() {
	apt-get -q -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$work/lists" \
		-o Dir::State::Status=/dev/null -o Dir::Cache="$work" -o Acquire::Languages=none "$@" >&2
}

if [ ! -d "$folder" ]; then
	rm -rf "$work" && mkdir -p "$work/lists/partial" && cd "$work"
	print_sources trixie >sources.list
	run_apt update
	run_apt download docker.io docker-cli docker-compose docker-buildx containerd
	for deb in *.deb; do dpkg -x "$deb" .; done
	mv usr/sbin/* usr/libexec/docker/cli-plugins usr/bin
	rm usr/bin/docker-compose # a link to the plugin
	mv usr/bin "$folder"
	rm -rf "$work"
fi
echo "$folder"
