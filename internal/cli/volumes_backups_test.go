package cli

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestGuideDoesNotOverwriteTheRecoveryCode(t *testing.T) {
	page, _ := os.ReadFile(filepath.Join(checkout, "docs/guides/backup.md"))
	line := regexp.MustCompile(`\$ (.*)selfware-node recovery-code( >.*)`).FindStringSubmatch(string(page))
	cmd := exec.Command("sh", "-c", line[1]+"echo first"+line[2]+"; "+line[1]+"false"+line[2]+"; cat code")
	cmd.Dir = t.TempDir()
	if code, err := cmd.Output(); string(code) != "first\n" {
		t.Errorf("after a second run that is refused, the file has %q (%v)", code, err)
	}
}

func TestRepairWithoutASavedImageNeedsYes(t *testing.T) {
	for refusal, want := range map[string]string{
		"": "",
		`{"code": "refused", "detail": "there is no room"}`: "there is no room",
	} {
		server := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method == http.MethodGet:
				fmt.Fprint(w, `[{"name": "shop/data", "status": "faulty", "mirror": {}}]`)
			case r.URL.Query().Has("dry_run") && refusal != "":
				w.Header().Set("Content-Type", "application/problem+json")
				w.WriteHeader(http.StatusConflict)
				fmt.Fprint(w, refusal)
			default:
				fmt.Fprint(w, `{"message": "Checked"}`)
			}
		})
		if r := runBinary(t, ".", "", "volumes", "repair", "shop/data", "--api", server.URL); (r.code != 0) != (want != "") {
			t.Errorf("without --yes, got %+v", r)
		}
		r := runBinary(t, ".", "", "volumes", "repair", "shop/data", "--api", server.URL, "--yes")
		server.Close()
		if r.code != 0 || !strings.Contains(r.out, "Checked") || !strings.Contains(r.err, want) || strings.Contains(r.err, "warning") != (want != "") {
			t.Errorf("got %+v, want the warning %q", r, want)
		}
	}
}
