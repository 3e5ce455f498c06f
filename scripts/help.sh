#!/usr/bin/env bash
# What "make help" prints.
cat <<'TEXT'
Every day:
  make build       builds bin/selfware-node
  make demo        runs a small web shop on three nodes on this machine
  make test        tests the packages, and a few faults on real nodes; it needs only Go
  make lint        runs gofmt, vet, staticcheck and the project's own rules
  make test-ci     runs what CI adds to "make test": lint, the race detector, simulations, more real nodes
  make clean       removes what make has built

Installing and releasing:
  make install     installs the binary and its service below PREFIX
  make build-linux builds a binary for "machines add --from", also on a Mac; ARCH is amd64 or arm64
  make vulncheck   looks for known vulnerabilities; it needs the network, and no suite runs it
  make release     builds packages and archives in dist
  make dist        builds one archive for packagers

Searching and measuring (see docs/internals/testing.md):
  make jepsen      runs five nodes under the faults in NEMESIS
  make replay      repeats a simulation exactly
  make soak        searches with fresh seeds for hours; "make soak-growth" looks for leaks
  make bench       runs the benchmarks, or those in ROW, such as ROW=library; see also bench-mirror

"make test-all" runs these suites as root on Debian, each only if its files have changed.
Those with a star run only for some releases, unless you choose them or add ALL=1:
TEXT
suite() {
	local target=$1
	[[ ${5-run_make} == run_make && $1 != */* ]] || target="test-all ONLY=$1"
	[ -z "$4" ] || printf '  make %-38s %3s min%s\n' "$target" "$2" "${when:+ *}"
}
# shellcheck source=scripts/lib/suite-table.sh
. scripts/lib/suite-table.sh
