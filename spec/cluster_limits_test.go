package spec

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func treeWithChildren(count int, keys string) string {
	var b strings.Builder
	b.WriteString("name: t\nchildren:\n")
	for i := range count {
		fmt.Fprintf(&b, "- {id: c%d, %s}\n", i, strings.ReplaceAll(keys, "#", fmt.Sprint(i)))
	}
	return b.String()
}

func TestLimitsThatTheFileAloneDecides(t *testing.T) {
	longWords := "name: t\nchildren:\n- {id: a, run: &r [" + strings.Repeat(strings.Repeat("x", 23)+",", 1000) + "]}\n"
	for i := range 179 { // less than 4 MiB of text, but each word takes one more byte in the log
		longWords += fmt.Sprintf("- {id: c%d, run: *r}\n", i)
	}
	doubling := fmt.Sprintf("run: a, expand: env, env: {A: %s, B: %s, C: %s}", strings.Repeat("x", 100), strings.Repeat("$(A)", 90), strings.Repeat("$(B)", 100))
	for _, c := range []struct{ name, file, want string }{
		{"most replicas", treeWithChildren(1, "run: a, replicas: 99999"), ""},
		{"too many replicas", treeWithChildren(1, "run: a, replicas: 100000"), "from 1 to 99999"},
		{"largest pool", treeWithChildren(1, "pool: {template: {run: a}, size: 99999, max: 99999}"), ""},
		{"too large a pool", treeWithChildren(1, "pool: {template: {run: a}, max: 100000}"), "from 1 to 99999"},
		{"no room for one node", treeWithChildren(1, "run: a, replicas: 99998") + "- {id: b, run: b, each_node: true}", "4:3: a tree has at most 100000"},
		{"most volumes", treeWithChildren(2, "run: a, volumes: v#, replicas: 10000"), ""},
		{"too many volumes", treeWithChildren(2, "run: a, volumes: v#, replicas: 10001"), "4:29: the tree needs more than the 20000 volumes"},
		{"most secrets", treeWithChildren(250, "run: a, secrets: {a: t/a#, b: t/b#, c: t/c#, d: t/d#}"), ""},
		{"too many secrets", treeWithChildren(251, "run: a, secrets: {a: t/a#, b: t/b#, c: t/c#, d: t/d#}"), "more than the 1000 secrets"},
		{"too large through aliases", longWords, "the tree is too large"},
		{"too large as a text with digests", treeWithChildren(1, "run: a, files: ., dir: "+strings.Repeat("<", 800_000)), "the tree is too large"},
		{"images", treeWithChildren(100, "image: a, expose: true"), ""},
		{"too large with the digests of images", treeWithChildren(3500, "image: a"), "the tree is too large"},
		{"too large with exposed ports", treeWithChildren(1500, "image: a, expose: true"), "the tree is too large"},
		{"too much expansion", treeWithChildren(40, doubling), "more than 32 MiB"},
	} {
		_, _, err := Examine("t.yaml", []byte(c.file))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %.300v, want %q", c.name, err, c.want)
		}
	}
}

func TestErrorNamesTheChildThatDoesNotFit(t *testing.T) {
	file := treeWithChildren(4100, "on_exhausted: escalate, log: {max_age: 720h}, run: "+strings.Repeat("x", 1000))[:MaxFile]
	lines := strings.SplitAfter(file, "\n")
	_, _, err := Examine("t.yaml", []byte(strings.Join(lines[:len(lines)-1], "")))
	var errs Errors
	if !errors.As(err, &errs) || errs[0].Msg != tooLargeMessage || errs[0].Line < 3500 {
		t.Fatalf("got %.300v", err)
	}
	if _, _, err := Examine("t.yaml", []byte(strings.Join(lines[:errs[0].Line-3], ""))); err != nil {
		t.Errorf("the children before line %d do not fit either: %v", errs[0].Line-2, err)
	}
}

func TestParseRequestChecksOnlyTheSize(t *testing.T) {
	if _, err := ParseRequest("t.yaml", []byte(treeWithChildren(2, "run: a, volumes: v#, replicas: 10001"))); err != nil {
		t.Errorf("volumes are for the cluster to refuse: %v", err)
	}
	if _, err := ParseRequest("t.yaml", []byte(treeWithChildren(4080, "run: "+strings.Repeat("x", 1000)))); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %.200v", err)
	}
}
