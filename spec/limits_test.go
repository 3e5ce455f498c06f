package spec

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/tree"
)

// deepTree is a tree of nested supervisors with a worker at the bottom, in
// block style with one space of indent, the least that YAML allows.
func deepTree(levels int) string {
	var b strings.Builder
	b.WriteString("name: deep\nchildren:\n")
	for i := range levels - 1 {
		pad := strings.Repeat("  ", i)
		fmt.Fprintf(&b, "%s- id: s\n%s  supervisor: {}\n%s  children:\n", pad, pad, pad)
	}
	pad := strings.Repeat("  ", levels-1)
	fmt.Fprintf(&b, "%s- id: w\n%s  run: ./w\n", pad, pad)
	return b.String()
}

// flowTree is the same on one line, where depth costs no indentation.
func flowTree(levels int) string {
	return "name: deep\nchildren: [" + strings.Repeat("{id: s, supervisor: {}, children: [", levels-1) +
		"{id: w, run: ./w}" + strings.Repeat("]}", levels-1) + "]\n"
}

func TestDepth(t *testing.T) {
	for name, make := range map[string]func(int) string{"block": deepTree, "flow": flowTree} {
		s, err := Parse("deep.yaml", []byte(make(tree.MaxDepth)))
		if err != nil {
			t.Errorf("%s: the deepest tree is refused: %v", name, err)
		}
		if again, err := Parse("again.yaml", Format(s)); err != nil || !reflect.DeepEqual(again, s) {
			t.Errorf("%s: the deepest tree does not survive Format: %v", name, err)
		}
		_, err = Parse("deep.yaml", []byte(make(tree.MaxDepth+1)))
		if err == nil || !strings.Contains(err.Error(), "supervisors are nested deeper than 64") {
			t.Errorf("%s: one level more: %v", name, err)
		}
	}
}

// TestHostile reads files that are small but would be expensive to parse. Each must be refused
// quickly, with a clear error.
func TestHostile(t *testing.T) {
	const big = MaxFile / 16 // cost is linear; the full length takes seconds
	bomb := "name: bomb\nchildren: &l0 [{id: a, run: ./a}]\n"
	for i := range 9 {
		bomb += fmt.Sprintf("x%d: &l%d [%s*l%d]\n", i, i+1, strings.Repeat(fmt.Sprintf("*l%d, ", i), 9), i)
	}
	lists := "a: &l0 [" + strings.Repeat("x, ", 10_000) + "x]\nname: bomb\nchildren:\n" +
		strings.Repeat("  - {id: a, run: *l0}\n", 10_000)
	merges := "a: &m {" + keys(900) + "}\nname: bomb\nchildren:\n" + strings.Repeat("  - {<<: *m}\n", 20_000)
	nested := "- &n x\n"
	for i := range 3 {
		nested += fmt.Sprintf("- &n%s %s*n%s%s\n", strings.Repeat("n", i+1), strings.Repeat("[", 100), strings.Repeat("n", i), strings.Repeat("]", 100))
	}
	for _, test := range []struct{ name, file, want string }{
		{"10,000 deep in block style", deepTree(2000)[:big], "nested deeper"},
		{"10,000 deep in flow style", flowTree(10_000), "nested deeper"},
		{"half of such a tree", flowTree(10_000)[:100_000], "nested deeper"},
		{"brackets", strings.Repeat("[", big), "nested deeper"},
		{"braces", strings.Repeat("{a: ", big/4), "nested deeper"},
		{"dashes", strings.Repeat("- ", big/2), "nested deeper"},
		{"keys on one line", strings.Repeat("a: ", big/3), "cannot read"},
		{"keys on one line in brackets", "[" + strings.Repeat("a: ", big/3), "cannot read"},
		{"question marks", strings.Repeat("? ", big/2), "nested deeper"},
		{"anchors", strings.Repeat("&a ", big/3), "cannot read"},
		{"tags", strings.Repeat("!a ", big/3), "cannot read"},
		{"keys in one map", strings.Repeat("a: b\n", big/5), "unknown key"},
		{"keys in one map in brackets", "[" + strings.Repeat("a: b\n", big/5), "cannot read"},
		{"documents", strings.Repeat("---\na: b\n", big/9), "second document"},
		{"empty documents", strings.Repeat("---\n", big/4), "the file is empty"},
		{"quotes", strings.Repeat(`"`, big), "cannot read"},
		{"too long", strings.Repeat(" ", MaxFile+1), "at most 4194304"},
		{"alias bomb", bomb, "with its aliases written out"},
		{"alias bomb of words", lists, "more than 1000000 values"},
		{"alias of a long text", "a: &x " + strings.Repeat("x", 100_000) + "\nb:\n" + strings.Repeat("- *x\n", 1000), "more than 4194304 bytes"},
		{"aliases that nest", nested, "nested deeper"},
		{"merges of empty maps", "a: &e [" + strings.Repeat("{},", 2000) + "]\nb:\n" + strings.Repeat("- <<: *e\n", 2000), "merge keys add more than"},
		{"merge bomb", merges, "merge keys add more than"},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, err := Parse("hostile.yaml", []byte(test.file))
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("want %q, got %.500v", test.want, err)
			}
		})
	}
}

func keys(n int) string {
	var all []string
	for i := range n {
		all = append(all, fmt.Sprintf("k%d: v", i))
	}
	return strings.Join(all, ", ")
}

// TestManyChildren reads a tree of the largest size, and one with a child more.
func TestManyChildren(t *testing.T) {
	need.NotShort(t)
	var b strings.Builder
	b.WriteString("name: many\nchildren:\n")
	for i := range tree.MaxChildren {
		fmt.Fprintf(&b, "- {id: c%d, run: ./c, cpu: 1}\n", i)
	}
	s, err := Parse("many.yaml", []byte(b.String()))
	if err != nil || len(s.Children) != tree.MaxChildren {
		t.Fatalf("%d children, %v", len(s.Children), err)
	}
	b.WriteString("- {id: more, run: ./c}\n")
	if _, err = Parse("many.yaml", []byte(b.String())); err == nil || !strings.Contains(err.Error(), "at most 100000 children") {
		t.Errorf("one more: %v", err)
	}
}

// TestWindow compares the calculation with a simulated sliding window, in which a child fails
// as soon as it is started.
func TestWindow(t *testing.T) {
	policies := []tree.Backoff{
		{Kind: tree.Fixed}, {Kind: tree.Fixed, Base: 3 * time.Second}, {Kind: tree.Fixed, Base: 7 * time.Second},
		{Kind: tree.Exponential, Base: time.Second, Max: 8 * time.Second},
		{Kind: tree.Exponential, Base: 300 * time.Millisecond, Max: time.Minute},
		{Kind: tree.Exponential, Base: 5 * time.Second, Max: 5 * time.Second},
	}
	outcomes := make(map[bool]int)
	for _, b := range policies {
		for restarts := range 12 {
			for period := time.Second; period <= 40*time.Second; period += time.Second {
				p := tree.RestartPolicy{MaxRestarts: restarts, MaxSeconds: period, Backoff: b}
				got := new(reader).checkRestartWindow(&node{}, p, restarts)
				if want := canTrip(p); got != want {
					t.Errorf("%+v: said %v, is %v", p, got, want)
				}
				outcomes[got]++
			}
		}
	}
	if outcomes[true] == 0 || outcomes[false] == 0 {
		t.Errorf("one-sided: %v", outcomes)
	}
}

func canTrip(p tree.RestartPolicy) bool {
	var window []time.Duration
	now := time.Duration(0)
	for range 200 {
		for len(window) > 0 && window[0] < now-p.MaxSeconds {
			window = window[1:]
		}
		if len(window) == p.MaxRestarts {
			return true
		}
		window = append(window, now)
		now += p.Backoff.Duration(len(window) - 1)
	}
	return false
}

func TestManyAfter(t *testing.T) {
	var paths []string
	for i := range tree.MaxAfter {
		paths = append(paths, fmt.Sprintf("t%d", i))
	}
	file := func() []byte {
		return fmt.Appendf(nil, "name: many\nafter: [%s]\nchildren: [{id: a, run: ./a}]\n", strings.Join(paths, ", "))
	}
	s, err := Parse("many.yaml", file())
	if err != nil || len(s.After) != tree.MaxAfter {
		t.Fatalf("after %d paths: %v", len(s.After), err)
	}
	paths = append(paths, "more")
	if _, err = Parse("many.yaml", file()); err == nil || !strings.Contains(err.Error(), "at most 64 paths") {
		t.Errorf("one more: %v", err)
	}
	s.After = paths
	if err := s.Validate(); err == nil || !strings.Contains(err.Error(), "the limit is 64") {
		t.Errorf("one more, without a file: %v", err)
	}
}
