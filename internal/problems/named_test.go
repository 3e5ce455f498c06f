package problems

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/fsm"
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
