# Finds the Debian mirrors of this machine, for scripts that build a Debian root.

# find_mirror prints the address of the apt source with a label.
# shellcheck disable=SC2016 # apt expands the field
find_mirror() { apt-get indextargets --format '$(REPO_URI)' "Label: $1" | sed -n 1p; }

# print_sources RELEASE prints a sources.list.
print_sources() {
	local main security
	[ -n "$(find_mirror Debian)" ] || apt-get update -q >&2
	main=$(find_mirror Debian) security=$(find_mirror Debian-Security)
	[ -n "$main" ] || { echo "This machine's apt sources have no Debian mirror; add one." >&2; return 1; }
	echo "deb $main $1 main"
	echo "deb $main $1-updates main"
	[ -z "$security" ] || echo "deb $security $1-security main"
}
