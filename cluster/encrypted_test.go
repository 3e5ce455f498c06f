package cluster

import (
	"bytes"
	"errors"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

func TestEncryptedValuesKeepTheirNames(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.leaderWithKeys()
		apply := func(password string) map[string]string {
			p := &tree.Program{Argv: []string{"web"}, EncryptEnv: map[string]string{"USER": "hunter2", "PASSWORD": password}}
			cmd := fsm.Command{Type: fsm.TypeApplyTree, Tree: &tree.Spec{
				Name: "shop", Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(),
				Children: []tree.ChildSpec{{ID: "web", RestartType: tree.Permanent, Program: p}},
			}}
			_, err := n.Submit(l.t.Context(), cmd)
			if !errors.Is(err, tree.ErrRefused) {
				l.t.Fatalf("values in plain text: %v", err)
			}
			if cmd.Encrypted, err = n.EncryptValues(l.t.Context(), cmd.Tree); err == nil {
				_, err = n.Submit(l.t.Context(), cmd)
			}
			if err != nil {
				l.t.Fatal(err)
			}
			return p.SecretEnv
		}
		first, second, third := apply("hunter2"), apply("other"), apply("hunter2")
		if first["USER"] != second["USER"] || first["PASSWORD"] != third["PASSWORD"] {
			t.Errorf("an unchanged value has a new name: %v, %v, %v", first, second, third)
		}
		if first["USER"] == first["PASSWORD"] || first["PASSWORD"] == second["PASSWORD"] {
			t.Errorf("different variables or values share a name: %v, %v", first, second)
		}
		if state, err := n.SaveSnapshot(l.t.Context()); err != nil || bytes.Contains(state, []byte("hunter2")) {
			t.Errorf("the state has a value in plain text, or: %v", err)
		}
	})
}
