package api

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

func TestWhichChangesEndAKeptRun(t *testing.T) {
	parse := func(keys string) *tree.Spec {
		file, err := spec.Parse("t.yaml", []byte("edition: 2\nname: shop\nchildren: [{volumes: [data], "+keys+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		return &file
	}
	old := parse("id: db, run: a, replicas: 3")
	running, err := core.NewTree(*old)
	if err != nil {
		t.Fatal(err)
	}
	kept, _ := running.Find("shop/db/2")
	for keys, want := range map[string]bool{
		"id: db, run: a, replicas: 3":                  false,
		"id: db, run: a, replicas: 2":                  false,
		"id: db, run: a, replicas: 3}, {id: d, run: a": false,
		"id: db, run: a, replicas: 1":                  true,
		"id: db, run: b, replicas: 3":                  true,
		"id: db, run: b, replicas: 4":                  true,
		"id: sql, run: a, replicas: 3":                 true,
	} {
		next := parse(keys)
		changes := spec.Diff(old, next)
		if got := slices.ContainsFunc(changes, func(c spec.Change) bool { return endsRun(c, kept, next) }); got != want {
			t.Errorf("%s: got %v for %+v", keys, got, changes)
		}
	}
}
