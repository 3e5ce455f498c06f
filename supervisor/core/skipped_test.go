package core

import (
	"reflect"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestRevisionRecordsOnlyWorkersThatCanFinish(t *testing.T) {
	transient := func(s *tree.Spec) { s.Children[0].RestartType = tree.Transient }
	finishOnZero := func(s *tree.Spec) { s.Children[0].Exits = &tree.ExitRules{FinishOn: []tree.Exit{"0"}} }
	for name, c := range map[string]struct {
		level  int
		change func(*tree.Spec)
		want   map[string]bool
	}{
		"permanent": {finishedLevel, stopFirst, nil},
		"transient": {finishedLevel, transient, map[string]bool{"t/web": false}},
		"finish_on": {finishedLevel, finishOnZero, map[string]bool{"t/web": false}},
		"level 3":   {finishedLevel - 1, transient, nil},
	} {
		w := runSingleWeb(t, c.level, c.change)
		w.must(tree.Edit{Spec: webSpec(0, c.change, newProgram)})
		if got := w.tree.Versions()[0].Finished; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %#v, want %#v", name, got, c.want)
		}
	}
}
