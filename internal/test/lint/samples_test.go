package lint

import (
	"fmt"
	"go/token"
	"strings"
	"testing"
)

// sample is a file in memory and what a check must find in it; nothing found is
// right where want is empty.
type sample struct {
	path string
	code string
	want string // part of the one finding
}

// run shows each sample, alone, to the check.
func run(t *testing.T, check func(*tree) []finding, samples []sample) {
	t.Helper()
	for i, s := range samples {
		t.Run(fmt.Sprintf("%d_%s", i, s.path), func(t *testing.T) {
			found := check(inMemory(t, s.path, s.code))
			switch {
			case s.want == "" && len(found) > 0:
				t.Errorf("found %v in\n%s", found, s.code)
			case s.want != "" && len(found) != 1:
				t.Errorf("found %v, want one with %q, in\n%s", found, s.want, s.code)
			case s.want != "" && !strings.Contains(found[0].String(), s.want):
				t.Errorf("found %v, want %q, in\n%s", found, s.want, s.code)
			}
		})
	}
}

// inMemory makes a tree of one file; the package clause is added.
func inMemory(t *testing.T, path, code string) *tree {
	src := &tree{fset: token.NewFileSet()}
	src.add(path, "package p\n"+code)
	if len(src.broken) > 0 {
		t.Fatalf("cannot use the sample: %v", src.broken)
	}
	return src
}

func TestBrokenFilesAreFound(t *testing.T) {
	src := &tree{fset: token.NewFileSet()}
	src.add("supervisor/tree.go", "package p\nfunc {")
	if len(src.broken) != 1 || len(src.sources) != 0 {
		t.Errorf("found %v", src.broken)
	}
}

func TestLayers(t *testing.T) {
	ours := func(p string) string { return `import _ "` + module + "/" + p + `"` }
	run(t, checkLayers, []sample{
		{"placement/a.go", ours("tree"), ""},
		{"placement/a.go", ours("spec"), "placement may not import spec"},
		{"supervisor/a.go", ours("placement"), "supervisor may not import placement"},
		{"internal/agent/a.go", ours("fsm"), "reaches fsm through its imports"},
		{"internal/agent/a_test.go", ours("fsm"), ""},
		{"cluster/a.go", ours("cluster/raftnet"), ""},
		{"node/a.go", ours("internal/agent"), ""},
		{"internal/process/runner/a.go", ours("supervisor/core"), "reaches supervisor/core through its imports"},
		{"plugins/a.go", "", "say where it belongs"},
		{"internal/other/a.go", "", "say where it belongs"},
		{"internal/test/simtest/disk/a.go", ours("internal/process/runner"), ""},
		{"examples/shop/a.go", ours("internal/test/lab"), "examples/shop may not import internal/test/lab"},
		{"gossip/a.go", `import _ "github.com/hashicorp/memberlist"`, ""},
		{"gossip/a.go", `import _ "github.com/hashicorp/raft"`, "gossip may not import github.com/hashicorp/raft"},
		{"cluster/mux/a.go", `import _ "golang.org/x/sys/unix"`, ""},
		{"supervisor/a.go", `import _ "golang.org/x/sys/unix"`, "supervisor may not import golang.org"},
		{"spec/a.go", `import _ "example.com/other"`, "spec may not import example.com/other"},
		{"spec/a.go", `import _ "encoding/json"`, ""},
	})
}

func TestLayersByAnyWay(t *testing.T) {
	for name, c := range map[string]struct {
		graph map[string][]string
		want  int
	}{
		"apart":        {map[string][]string{"internal/agent": {"link"}, "cluster": {"link"}, "link": {"tree"}}, 0},
		"by way of x":  {map[string][]string{"internal/agent": {"x"}, "x": {"y"}, "y": {"cluster"}}, 1},
		"the other":    {map[string][]string{"cluster": {"internal/agent"}}, 1},
		"in a folder":  {map[string][]string{"api/client": {"view"}, "view": {"internal/process/usage"}}, 1},
		"in a circle":  {map[string][]string{"fsm": {"link"}, "link": {"fsm"}}, 2},
		"from outside": {map[string][]string{"node": {"internal/agent", "cluster"}}, 0},
	} {
		if found := checkApart(c.graph); len(found) != c.want {
			t.Errorf("%s: found %v, want %d", name, found, c.want)
		}
	}
}

func TestSignatures(t *testing.T) {
	const header = `import "` + module + `/internal/base/site"` + "\n"
	run(t, checkSignatures, []sample{
		{"api/client/a.go", header + "func (*Client) Set(site.Settings) {}", "Set uses site.Settings"},
		{"node/a.go", header + "func List() ([]*site.Request, error)", "List uses site.Request"},
		{"node/a.go", header + "func List() { var _ site.Request }", ""},
		{"node/a.go", header + "func list() site.Request", ""},
		{"node/a.go", header + "func (*relays) List() site.Request", ""},
		{"relay/a.go", header + "func List() site.Request", ""},
	})
}

func TestPurity(t *testing.T) {
	clock := func(code string) string { return "import \"time\"\n" + code }
	run(t, checkPurity, []sample{
		{"supervisor/core/a.go", `import _ "os"`, "may not import os"},
		{"supervisor/core/a.go", `import _ "io/fs"`, "may not import io/fs"},
		{"supervisor/core/a.go", `import _ "math/rand/v2"`, "may not import math/rand/v2"},
		{"placement/a.go", `import _ "sync/atomic"`, "may not import sync/atomic"},
		{"placement/a.go", `import _ "log/slog"`, "may not import log/slog"},
		{"placement/a.go", `import _ "net/http"`, "may not import net/http"},
		{"placement/a.go", `import . "time"`, "a dot import"},
		{"placement/a.go", `import _ "math/bits"`, ""},
		{"supervisor/a.go", `import _ "os"`, ""},
		{"supervisor/breaker/breaker_linux.go", `import _ "os"`, ""},
		{"placement/breaker.go", `import _ "os"`, "may not import os"},
		{"supervisor/core/a_test.go", `import _ "os"`, ""},
		{"supervisor/health/a.go", `import _ "net"`, ""},
		{"runner/a.go", `import _ "os"`, ""},
		{"fsm/a.go", `import _ "sync"`, ""},
		{"fsm/a.go", `import _ "sync/atomic"`, ""},
		{"fsm/a.go", `import _ "io"`, ""},
		{"fsm/a.go", `import _ "io/fs"`, "may not import io/fs"},
		{"fsm/a.go", `import _ "crypto/rand"`, "may not import crypto/rand"},
		{"fsm/a.go", clock("var x = time.Now()"), "is given the time (Now)"},
		{"supervisor/core/a.go", clock("var x = 3 * time.Second"), ""},
		{"supervisor/core/a.go", clock("var now = time.Now"), "is given the time (Now)"},
		{"supervisor/core/a.go", "import clock \"time\"\nfunc f() { clock.Sleep(1) }", "is given the time (Sleep)"},
		{"supervisor/core/a.go", "func f() { go f() }", "starts no goroutine"},
		{"supervisor/core/a.go", "type t struct{ c chan int }", "has no channel"},
		{"supervisor/core/a.go", "func f(c c) { c <- 1 }", "sends nothing"},
		{"supervisor/core/a.go", "func f(c c) { <-c }", "receives nothing"},
		{"supervisor/core/a.go", "func f() { select {} }", "waits for nothing"},
		{"supervisor/core/a.go", "func f() { println() }", "prints nothing"},
		{"fsm/a.go", "import \"fmt\"\nfunc f() { fmt.Println() }", "prints nothing (Println)"},
		{"fsm/a.go", "import \"fmt\"\nfunc f() string { return fmt.Sprint() }", ""},
	})
}

func TestMapOrder(t *testing.T) {
	fset := token.NewFileSet()
	imp, err := compiled(fset, ".", "maps", "slices")
	if err != nil {
		t.Fatal(err)
	}
	check := func(src *tree) []finding { return checkMapOrder(src, imp) }
	const head = "import (\"maps\"; \"slices\")\ntype set map[int]bool\nvar m set\nvar _, _ = maps.Keys[set], slices.Sort[[]int]\n"
	run(t, check, []sample{
		{"placement/a.go", head + "func f() { for range m {} }", "a range over a map"},
		{"fsm/a.go", head + "func f() { for k := range m { _ = k } }", "a range over a map"},
		{"supervisor/core/a.go", head + "func f() {\nfor range m {} // order-free: it only counts\n}", ""},
		{"supervisor/core/a.go", head + "func f() {\n// order-free: it only counts\nfor range m {}\n}", ""},
		{"supervisor/core/a.go", head + "func f() {\n// order-free: \nfor range m {}\n}", "a range over a map"},
		{"supervisor/core/a.go", head + "func f() {\n// order-free: too far\n\nfor range m {}\n}", "a range over a map"},
		{"supervisor/core/a.go", head + "func f() { for range slices.Sorted(maps.Keys(m)) {} }", ""},
		{"supervisor/core/a.go", head + "func f() { for range maps.Keys(m) {} }", "maps.Keys has no order"},
		{"supervisor/core/a.go", head + "var x = slices.Collect(maps.Values(map[int]int{}))", "maps.Values has no order"},
		{"supervisor/core/a.go", head + "func f(s []int) { for range s {}; for range 3 {} }", ""},
		{"supervisor/core/a.go", "func f() { for range unknown {} }", "cannot tell the type"},
		{"supervisor/a.go", head + "func f() { for range m {} }", ""},
		{"runner/a.go", head + "func f() { for range m {} }", ""},
	})
}

// TestMapOrderWithoutTypes: what cannot be imported cannot hide a map.
func TestMapOrderWithoutTypes(t *testing.T) {
	imp, err := compiled(token.NewFileSet(), ".", "slices")
	if err != nil {
		t.Fatal(err)
	}
	run(t, func(src *tree) []finding { return checkMapOrder(src, imp) }, []sample{
		{"fsm/a.go", "import \"example.com/x\"\nfunc f() { for range x.Map {} }", "cannot tell the type"},
	})
}

func TestDocuments(t *testing.T) {
	check := func(src *tree) []finding {
		src.add("api/doc.go", "// Package p is for samples.\npackage p")
		return checkDocuments(src)
	}
	run(t, check, []sample{
		{"api/a.go", "func F() {}", "F has no comment"},
		{"api/a.go", "// F is here.\nfunc F() {}", ""},
		{"api/a.go", "func f() {}", ""},
		{"api/a_test.go", "func F() {}", ""},
		{"api/a.go", "type T int", "T has no comment"},
		{"api/a.go", "type t int\nfunc (t) M() {}", ""},
		{"api/a.go", "// T is a type.\ntype T[K any] int\nfunc (*T[K]) M() {}", "M has no comment"},
		{"api/a.go", "// T is a type.\ntype T int\nfunc (T) String() string { return \"\" }\nfunc (*T) UnmarshalJSON() {}", ""},
		{"api/a.go", "// E are errors.\nvar (\n\tE1 = 1\n)", ""},
		{"api/a.go", "const (\n\tA = 1 // A is one.\n\t// B is two.\n\tB = 2\n)", ""},
		{"api/a.go", "const (\n\tA = 1\n)", "A has no comment"},
		{"api/a.go", "// T is one of A and B.\ntype T int\nconst (\n\tA T = iota\n\tB\n)", ""},
		{"api/a.go", "const (\n\tA time.Duration = 1\n)", "A has no comment"},
		{"api/a.go", "const (\n\tA string = \"a\"\n)", "A has no comment"},
		{"api/a.go", "// T is a type.\ntype T int\nvar V T", "V has no comment"},
	})
	run(t, checkDocuments, []sample{
		{"api/a.go", "", "api: has no doc.go"},
		{"api/doc.go", "", "api: has no doc.go"},
		{"api/a_test.go", "", ""},
	})
}

func TestLeftUndone(t *testing.T) {
	word := "TO" + "DO"
	run(t, checkLeftUndone, []sample{
		{"api/a.go", "// " + word + " later\n", word + ": do it"},
		{"api/a_test.go", "/* " + word + "(me) */\n", word + ": do it"},
		{"api/a.go", "var x = `" + word + "`\n// " + word + "S is another word.", ""},
	})
}

func TestSleeps(t *testing.T) {
	const sleep = "import \"time\"\nfunc f() { time.Sleep(1) }"
	run(t, checkSleeps, []sample{
		{"api/a_test.go", sleep, "a test waits"},
		{"api/a_test.go", "import t \"time\"\nvar wait = t.Sleep", "a test waits"},
		{"api/a_test.go", "import _ \"testing/synctest\"\n" + sleep, ""},
		{"internal/test/simtest/a_test.go", sleep, ""},
		{"internal/test/simtest/simnet/a_test.go", sleep, ""},
		{"api/a.go", sleep, ""},
	})
}
