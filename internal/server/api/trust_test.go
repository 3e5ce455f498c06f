package api_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// addWorkerNode adds the worker node edge, with the id w and a label.
func (w *world) addWorkerNode() {
	token := access.Hash("token")
	for _, change := range []fsm.AccessChange{
		{WorkerToken: &fsm.WorkerToken{Hash: token, Labels: map[string]string{"zone": "dmz"}}},
		{Enroll: &fsm.Enrollment{Token: token, ID: "w", Name: "edge", Key: []byte("w")}},
	} {
		w.must(fsm.Command{Type: fsm.TypeAccess, Access: &change})
	}
	w.must(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Worker: true, Node: link.Node{ID: "w", Boot: "b", BootSeq: 1}}})
}

func changeTrust(a *auditWorld) {
	a.addWorkerNode()
	a.check("trust", "edge", "")
	a.check("untrust", "edge", "")
}

func TestPlanAndStatusShowWhatAnUntrustedNodeHas(t *testing.T) {
	w := newEmptyWorld(t, 1)
	w.createCluster(8)
	c := w.nodes[0].client(t)
	const file = "name: shop\nchildren: [{id: api, run: ./a, env: {KEY: {secret: shop/key}}}, {id: all, run: ./a, each_node: true, secrets: {key: shop/key}}]\n"
	w.must(fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: "shop/key", Data: []byte("x")}})
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	w.addWorkerNode()
	must(c.Apply(t.Context(), "shop", file, ""))(t)
	w.must(fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: "shop/api", Epoch: w.epoch("shop/api"), Node: "w"}}})
	w.must(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 9}})

	notes := strings.Join(must(c.Plan(t.Context(), file))(t).Notes, "\n")
	for _, want := range []string{"shop/api has secrets or volumes, so it will leave the untrusted worker node edge", "shop/all/edge has secrets or volumes, so it will be removed"} {
		if !strings.Contains(notes, want) {
			t.Errorf("the plan lacks %q:\n%s", want, notes)
		}
	}
	must(c.Apply(t.Context(), "shop", file, ""))(t)
	expectUntrusted := func(want bool) {
		t.Helper()
		overview := read(t, w.nodes[0].getAsRoot(t, "GET", "/v1/problems?fresh=true", ""))
		isListed := strings.Contains(overview, "the untrusted worker node edge has the secrets of shop/api")
		isMarked := slices.ContainsFunc(must(c.Status(t.Context()))(t).Nodes, func(n apitype.NodeStatus) bool { return n.Untrusted })
		if isListed != want || isMarked != want {
			t.Errorf("want untrusted=%v, but marked=%v, and the overview is %s", want, isMarked, overview)
		}
	}
	expectUntrusted(true)
	must(c.Trust(t.Context(), "edge"))(t)
	expectUntrusted(false)
	must(c.Untrust(t.Context(), "edge"))(t)
	expectUntrusted(true)
}
