package core

import (
	"maps"
	"testing"

	"github.com/selfware/selfware/tree"
)

// TestWhatChildrenNeedToStart is known of each worker, and of all below a path.
func TestWhatChildrenNeedToStart(t *testing.T) {
	spec, err := parseSpec("shop one_for_one\n  api run=a\n  web supervisor\n    b run=b\n    c run=c\n")
	if err != nil {
		t.Fatal(err)
	}
	tr, err := NewTree(spec)
	if err != nil {
		t.Fatal(err)
	}
	if r, ok := tr.Asks("shop/api"); !ok || r.Path != "shop/api" || r.Starts.Program != "a" {
		t.Errorf("%+v, %v", r, ok)
	}
	for _, path := range []string{"shop/web", "shop/nobody"} {
		if r, ok := tr.Asks(path); ok {
			t.Errorf("%s asks for %+v", path, r)
		}
	}
	for path, want := range map[string]map[tree.Prerequisites]bool{
		"shop": {{Program: "a"}: true, {Program: "b"}: true, {Program: "c"}: true}, "shop/web": {{Program: "b"}: true, {Program: "c"}: true}, "shop/nobody": {},
	} {
		if got := tr.Starts(path); !maps.Equal(got, want) {
			t.Errorf("%s needs %v, want %v", path, got, want)
		}
	}
}
