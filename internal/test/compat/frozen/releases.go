package frozen

import "testing"

// The commits of the releases. Each is also the name of the release's directories in testdata.
// The Makefile reads these lines.
const (
	Version01 = "042555e"
	Version02 = "75e9a60"
	Version03 = "51ca6fd5"
	Version04 = "b9f76db3"
	Version05 = "c3cb8ca4"
	Version06 = "795119f0"
	Version07 = "72a8b104"
	Version08 = "73586520"
	Version09 = "59df753a"
)

// Newest is the commit of the newest release.
const Newest = Version09

// Releases returns the commits of all releases, oldest first.
func Releases() []string {
	return []string{Version01, Version02, Version03, Version04, Version05, Version06, Version07, Version08, Version09}
}

// ForEachRelease runs check as a subtest for the commit of each release.
func ForEachRelease(t *testing.T, check func(t *testing.T, release string)) {
	t.Helper()
	for _, release := range Releases() {
		t.Run(release, func(t *testing.T) { check(t, release) })
	}
}
