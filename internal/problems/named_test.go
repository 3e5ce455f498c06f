package problems

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/view"
)

func TestBrokenNamesAreOneProblem(t *testing.T) {
	w := newWorld(t)
	w.do("apply {name: saas, children: [{id: p, pool: {named: true, max: 1001, template: {run: x, max_restarts: 0}}}]}")
	names := []string{"healthy"}
	for i := range 1000 {
		names = append(names, fmt.Sprint("n", i))
	}
	w.apply(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "saas/p", Add: names}})
	w.do("wait 1s")
	for _, name := range names[1:] {
		w.do("crash saas/p/" + name)
	}
	const want = "1,000 children of saas/p have failed, and stay down"
	if problems := w.overview().Problems; len(problems) != 1 || problems[0].Headline != want {
		t.Errorf("got %d problems, the first: %.300v", len(problems), fmt.Sprint(problems))
	}
}

func TestLostNamesAreOfferedOnlyBackupsThatExist(t *testing.T) {
	const repository = ", to: /r, env: {RESTIC_PASSWORD: x}"
	for _, test := range []struct {
		to      string
		saved   int // of the two names on the lost node
		missing string
	}{
		{repository, 0, "no backup is known for a/data/"},
		{repository, 1, "1 of 2 volumes has a backup"},
		{repository, 2, ""},
		{"", 0, "no backup is known for a/data/"},
		{"", 1, "1 of 2 volumes has a backup"},
	} {
		w := newWorld(t)
		w.do("apply {name: a, children: [{id: t, pool: {named: true, template: {run: x, volumes: [data], backup: {schedule: manual" + test.to + "}}}}]}")
		w.do(`names {"Path": "a/t", "Add": ["p", "q", "r", "s", "t", "u"]}`)
		w.do("wait 1s")
		w.do("schedule")
		var names []string
		w.M.View(func(v fsm.View) {
			for _, name := range strings.Fields("p q r s t u") {
				if volume, _ := v.Volume("a/data/" + name); volume.HomeName == "n3" {
					names = append(names, name)
				}
			}
		})
		for _, name := range names[:test.saved] {
			w.do("backup a/t/" + name + ` {"Op": "request"}`)
			w.do("schedule")
			w.do("backup a/t/" + name + ` {"Op": "copied", "Copy": {}}`)
		}
		w.do("lose n3")
		problems := slices.DeleteFunc(w.overview().Problems, func(p view.Problem) bool { return p.Kind != view.VolumeUnavailable })
		if len(problems) != 1 {
			t.Errorf("%+v: got %d problems, want 1", test, len(problems))
			continue
		}
		cause, remedies := problems[0].Cause, fmt.Sprint(problems[0].Remedies)
		if strings.Contains(remedies, "volumes restore") != (test.saved > 0) || !strings.Contains(cause, test.missing) {
			t.Errorf("%+v: %s: %s", test, cause, remedies)
		}
		for i, name := range names {
			if strings.Contains(cause, "a/data/"+name) != (i >= test.saved) || strings.Contains(remedies, "volumes remove a/data/"+name) != (i == test.saved) {
				t.Errorf("%+v, the name %s: %s: %s", test, name, cause, remedies)
			}
		}
	}
}
