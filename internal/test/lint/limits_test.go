package lint

import (
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestLimitsNameTheirTests: every row of the two pages of limits names a package, and tests in it that exist.
func TestLimitsNameTheirTests(t *testing.T) {
	root := moduleRoot(t)
	src, err := load(root)
	if err != nil {
		t.Fatal(err)
	}
	tests := make(map[string]bool) // "folder TestName"
	for _, s := range src.sources {
		for _, d := range s.file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && s.isTest() {
				tests[s.folder()+" "+f.Name.Name] = true
			}
		}
	}
	for _, folder := range []string{"reference", "internals"} {
		for _, row := range readLimitRows(t, filepath.Join(root, "docs", folder, "limits.md")) {
			if row.section != "What one cluster carries" { // a summary of other rows
				row.checkTestsExist(t, tests)
			}
		}
	}
}

// limitRow is a row of a table of limits, with the heading above the table.
type limitRow struct {
	section string
	cells   []string
}

func (r limitRow) name() string { return r.section + ": " + r.cells[0] }

func readLimitRows(t *testing.T, file string) (rows []limitRow) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	section := ""
	for line := range strings.SplitSeq(string(text), "\n") {
		if heading, ok := strings.CutPrefix(line, "## "); ok {
			section = heading
		}
		if strings.HasPrefix(line, "| ") && !strings.HasPrefix(line, "| what |") {
			rows = append(rows, limitRow{section, strings.Split(strings.Trim(line, "| "), " | ")})
		}
	}
	if len(rows) < 40 {
		t.Errorf("%s has only %d rows", file, len(rows))
	}
	return rows
}

var packageOrTestName = regexp.MustCompile("`([a-z/-]+)`|(Test[A-Za-z0-9]+)")

// checkTestsExist checks the last cell of the row, in which each package is followed by its tests. In the reference,
// they are in an HTML comment at the end of that cell.
func (r limitRow) checkTestsExist(t *testing.T, tests map[string]bool) {
	t.Helper()
	folder, found := "", 0
	for _, m := range packageOrTestName.FindAllStringSubmatch(r.cells[len(r.cells)-1], -1) {
		if m[1] != "" {
			folder = m[1]
			continue
		}
		found++
		if !tests[folder+" "+m[2]] {
			t.Errorf("%s: package %s has no %s", r.name(), folder, m[2])
		}
	}
	if found == 0 {
		t.Errorf("%s: the row names no test", r.name())
	}
}
