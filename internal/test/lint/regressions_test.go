package lint

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// scenarios is how many lessons of other systems docs/internals/reliability.md tells.
const scenarios = 32

// TestRegressionScenarios: docs/internals/reliability.md names a test for each lesson, and a
// test of that name is where it says.
func TestRegressionScenarios(t *testing.T) {
	root := moduleRoot(t)
	text, err := os.ReadFile(filepath.Join(root, "docs", "internals", "reliability.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## Regression scenarios\n")
	section, _, _ = strings.Cut(section, "\n## ")
	src, err := load(root)
	if err != nil {
		t.Fatal(err)
	}
	listed := 0
	for _, row := range regexp.MustCompile("(?m)^\\| `([^`]+)` \\| `(.*)` \\|$").FindAllStringSubmatch(section, -1) {
		folder := row[1]
		for name := range strings.SplitSeq(row[2], "`, `") {
			listed++
			found := false
			for _, s := range src.sources {
				found = found || s.folder() == folder && strings.HasSuffix(s.path, "_test.go") && strings.Contains(s.text, `"`+name+`"`)
			}
			if !found {
				t.Errorf("docs/internals/reliability.md: no test in %s is called %q", folder, name)
			}
		}
	}
	if listed != scenarios {
		t.Errorf("docs/internals/reliability.md names %d regression scenarios, there are %d", listed, scenarios)
	}
}
