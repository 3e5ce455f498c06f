package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestPurgeFailsIfOtherPoolsHaveTheName(t *testing.T) {
	t.Parallel()
	server := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/erasures" {
			fmt.Fprint(w, "[]")
			return
		}
		fmt.Fprint(w, `{"index": 1, "same_names": ["saas/cache/oak", "saas/db/fern", "saas/db/oak"]}`)
	})
	defer server.Close()
	r := runBinary(t, ".", "", "instances", "remove", "saas/tenants", "fern", "oak", "--purge", "--yes", "--api", server.URL)
	for _, want := range []string{"instances remove saas/cache oak --purge", "instances remove saas/db fern oak --purge"} {
		if r.code != 1 || !strings.Contains(r.err, want) || strings.Contains(r.out, "finished") {
			t.Errorf("got %+v, want code 1 and %q", r, want)
		}
	}
}
