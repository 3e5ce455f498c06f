package api_test

import (
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/compat/frozen"
)

// TestRequestsOfReleases: the API accepts what a program made for a release sends, and its answers
// have what such a program reads.
func TestRequestsOfReleases(t *testing.T) { frozen.ForEachRelease(t, checkRequestsOfRelease) }

func checkRequestsOfRelease(t *testing.T, release string) {
	was := must(os.ReadFile("testdata/" + release + "/openapi.json"))(t)
	w := newWorld(t, 1)
	is := read(t, get(t, "GET", w.nodes[0].web.URL+"/openapi.json", ""))
	if broken := must(frozen.Broken(was, []byte(is)))(t); len(broken) > 0 {
		t.Errorf("programs made for %s need this back:\n%s", release, strings.Join(broken, "\n"))
	}
}
