#!/usr/bin/env bash
# Installs what goes with the program: man pages, completions, the manual, examples, alert rules, the
# board and licences. `make install` and the Dockerfile call it, in the checkout.
#
#   scripts/install-share.sh BINARY PREFIX [DESTDIR]
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: $0 BINARY PREFIX [DESTDIR]" >&2; exit 2; }
binary=$1 prefix=$2 share=${3-}$2/share go=${GO:-go}
export LC_ALL=C CGO_ENABLED=0
day=$(date -u +%F -d "@${SOURCE_DATE_EPOCH:-$(date +%s)}")

# put FILE [MODE] installs its input.
put() { install -D -m "${2-644}" /dev/stdin "$share/$1"; }

# man_page PAGE NAME SECTION SUMMARY
man_page() {
	$go run -trimpath ./internal/dist man "$2" "$3" "$day" "$4" <"docs/reference/$1" | gzip -9n | put "man/man$3/$2.$3.gz"
}

# copy FOLDER TO leaves out Go source and tests, which are of no use without the checkout. Scripts stay
# executable, because the examples ship and run them.
copy() {
	find "$1" -type f ! -name '*.go' ! -name '*[._]test.yaml' ! -path '*/testdata/*' ! -path '*/shopd/*' -printf '%P\n' |
		while read -r file; do
			mode=644
			[ ! -x "$1/$file" ] || mode=755
			put "$2/$file" "$mode" <"$1/$file"
		done
}

# licences prints those of all modules that are linked in.
licences() {
	$go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Dir}}{{end}}{{end}}' ./cmd/selfware-node | sort -u |
		while read -r module folder; do
			printf '\n======== %s\n\n' "$module"
			find "$folder" -maxdepth 1 -type f -iregex '.*/\(licen[cs]e\|copying\|notice\)[^/]*' | sort | xargs -r -d '\n' cat
		done
}

man_page cli.md selfware-node 1 'keep programs running on a cluster'
man_page tree-file.md selfware-tree 5 'supervision tree file of selfware'
man_page settings.md selfware-settings 5 'settings, files and variables of a selfware node'

zsh=site-functions
[ "$prefix" != /usr ] || zsh=vendor-completions
"$binary" completion bash | put bash-completion/completions/selfware-node
"$binary" completion zsh | put "zsh/$zsh/_selfware-node"
"$binary" completion fish | put fish/vendor_completions.d/selfware-node.fish

# Slim systems drop share/doc, so what commands and configurations name is not there.
copy examples selfware/examples
copy deploy/prometheus selfware/prometheus
copy deploy/grafana selfware/grafana
copy docs doc/selfware/docs
ln -sfn ../../selfware/examples "$share/doc/selfware/examples"
put doc/selfware/README.md <README.md
put doc/selfware/CHANGELOG.md <CHANGELOG.md
put doc/selfware/copyright <LICENSE
licences | gzip -9n | put doc/selfware/third-party-notices.gz
