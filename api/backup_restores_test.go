package api

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
)

func TestRestoreWithoutRoomSaysWhatToDo(t *testing.T) {
	fsm.New().View(func(v fsm.View) {
		p := &stateReader{v: v, names: nodeNamesOf(v)}
		for _, mayUseUp := range []bool{false, true} {
			r := p.describeRestore(fsm.Restore{Volumes: []string{"shop/data"}, Ended: true, Failure: "full", MayUseUp: mayUseUp})
			if !strings.HasPrefix(r.Failure, "full") || strings.Contains(r.Failure, "use_up=true") != mayUseUp {
				t.Errorf("with MayUseUp %v, the failure is %q", mayUseUp, r.Failure)
			}
		}
	})
}
