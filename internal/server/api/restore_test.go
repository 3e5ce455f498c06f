package api_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
)

func TestRestoreOfAnotherClusterSaysWhatToSetAgain(t *testing.T) {
	put := func(name, credential string) fsm.Command {
		return fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &access.Grant{Name: name, Role: access.View, Hash: access.Hash(credential)}}}
	}
	old := statetest.New(t)
	old.Apply(put("ann", "old"))
	old.Apply(fsm.Command{Type: fsm.TypeNotify, Notify: &fsm.NotifyChange{Set: &fsm.Notify{Format: "slack", Dashboard: "https://ops.test", URL: fsm.Sealed{Data: []byte("hook")}}}})
	want := []string{"keeps its own credentials for ann;", "\n  selfware-node notify set --format slack --dashboard https://ops.test"}
	for i := range 25 { // more than other lists of the answer have
		old.Apply(put(fmt.Sprint("ci", i), fmt.Sprint("token", i)))
		want = append(want, fmt.Sprintf("\n  selfware-node access add ci%d --role view --print\n", i))
	}
	w := newWorld(t, 1)
	w.must(put("ann", "new"))
	sealed := apitype.SealSnapshot(must(old.M.Snapshot())(t))
	done := must(w.nodes[0].client(t).RestoreSnapshot(t.Context(), bytes.NewReader(sealed)))(t)
	for _, text := range want {
		if !strings.Contains(done.Message, text) {
			t.Errorf("%q is missing in:\n%s", text, done.Message)
		}
	}
	if strings.Contains(done.Message, "access add ann") {
		t.Errorf("the advice would replace the cluster's own credential:\n%s", done.Message)
	}
}
