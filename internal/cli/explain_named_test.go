package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestExplainFileShowsOneInstanceOfANamedPool(t *testing.T) {
	unused := fakeapi.NewServer(nil)
	defer unused.Close()
	for path, want := range map[string]string{"": "saas/tenants/example-1", "saas/tenants/acme": "saas/tenants/acme"} {
		out, _, err := inProcess(t, "explain --file "+filepath.Join(checkout, "examples/tenants.yaml")+" "+path, unused)
		if err != nil || !strings.Contains(out, want+"  by saas/tenants") {
			t.Errorf("%q: %v\n%s", path, err, out)
		}
	}
}
