# Decides whether a run of tests that has skipped some of them counts as a pass.

# inconclusive is the exit code of a run in which nothing failed, but the machine was too busy to test a promise.
inconclusive=3

can_install_packages() { [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; }

# judge_skips FILE reads the output of tests that have passed. It knows the messages of package internal/test/need.
judge_skips() {
	local missing
	missing=$(grep -o -E 'needs the (program|package) [a-zA-Z0-9.+*_/-]+' "$1" | sort -u)
	if [ -n "$missing" ] && can_install_packages; then
		sed 's/^/FAILED: a test was skipped, because it /' <<<"$missing"
		echo 'Add the package to the row of this suite in scripts/lib/suite-table.sh.'
		return 1
	elif grep -q 'needs a machine that is less busy' "$1"; then
		echo 'INCONCLUSIVE: the machine was too busy for a test. Run it again on an idle machine.'
		return $inconclusive
	fi
}
