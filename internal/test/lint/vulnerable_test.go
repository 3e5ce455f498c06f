package lint

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestVulnerabilitiesAreFound runs govulncheck as the Makefile does, on a program that calls what the
// database in testdata lists.
func TestVulnerabilitiesAreFound(t *testing.T) {
	if testing.Short() {
		t.Skip("builds govulncheck")
	}
	text, err := os.ReadFile(filepath.Join(moduleRoot(t), "Makefile"))
	if err != nil {
		t.Fatal(err)
	}
	tool := regexp.MustCompile(`(?m)^GOVULNCHECK = (\S+)$`).FindSubmatch(text)
	if tool == nil {
		t.Fatal("the Makefile names no version of govulncheck")
	}
	db, err := filepath.Abs("testdata/vulndb")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "run", string(tool[1]), "-db", "file://"+db, ".")
	cmd.Dir = "testdata/vulnerable"
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "main.go:9:") || !strings.Contains(string(out), "vulnerable.main calls smtp.SendMail") {
		t.Errorf("%v\n%s", err, out)
	}
}
