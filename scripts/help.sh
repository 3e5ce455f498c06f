#!/usr/bin/env bash
# What "make help" prints.
cat <<'TEXT'
  make build       builds bin/selfware-node
  make demo        runs a small web shop on three nodes on this machine
  make test        runs the short tests of all packages, and a few faults on real nodes; it needs only Go
  make lint        runs gofmt, vet, staticcheck and the project's own rules
  make test-ci     runs what CI adds to "make test": lint, and one check of each other kind
  make test-all    runs the long suites below
  make bench       runs the benchmarks, or those in ROW; BINARY chooses another program to measure
  make install     installs the binary and its service below PREFIX
  make release     builds packages and archives in dist
  make clean       removes what make has built

Less often (see docs/internals/testing.md):
  make build-linux builds a binary for "machines add --from", also on a Mac; ARCH is amd64 or arm64
  make download    fetches the Go modules that "make test" and "make test-ci" need, for work offline
  make vulncheck   looks for known vulnerabilities; it needs the network, and no suite runs it
  make jepsen      runs five nodes under the faults in NEMESIS
  make replay      repeats a simulation exactly
  make soak        searches with fresh seeds for hours; "make soak-growth" looks for leaks

"make test-all" runs these suites as root on Debian, each only if its files have changed since the last release.
Those with a star run only for every third release, unless you choose them or add ALL=1:
TEXT
suite() {
	local target=$1
	[[ ${5-run_make} == run_make && $1 != */* ]] || target="test-all ONLY=$1"
	[ -z "$4" ] || printf '  make %-38s %3s min%s\n' "$target" "$2" "${turn:+ *}"
}
# shellcheck source=scripts/lib/suite-table.sh
. scripts/lib/suite-table.sh
