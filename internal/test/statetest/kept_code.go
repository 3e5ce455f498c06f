package statetest

import (
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// StoreAndSite is a tree with the workers db, which has a volume, and web. They are updated at the same time. Both run the folder
// whose digest repeats one hex digit.
func StoreAndSite(digit string) *tree.Spec {
	spec := Rolling("x", "db", "web")
	spec.Update.PerChild = true
	for _, c := range spec.Children {
		c.Program.Files = []tree.Files{{Digest: "sha256:" + strings.Repeat(digit, 64)}}
	}
	spec.Children[0].Program.Volumes = []tree.Volume{{Name: "data"}}
	return spec
}

// RollBackBesideStore applies two revisions of a tree like StoreAndSite. Both workers start the newer revision on a node, and web
// crashes. So the update is rolled back, and db keeps the code of revision 2. apply gives the machine m a command.
func RollBackBesideStore(m *fsm.Machine, apply func(fsm.Command), node string, older, newer *tree.Spec) {
	apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: older})
	apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: newer})
	var db, web tree.Request
	m.View(func(v fsm.View) {
		db, _ = v.Request(newer.Name + "/db")
		web, _ = v.Request(newer.Name + "/web")
	})
	apply(fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: db.Path, Epoch: db.Epoch, Node: node}, {Path: web.Path, Epoch: web.Epoch, Node: node}}})
	apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: web.Path, Epoch: web.Epoch, Type: tree.EventCrashed}}})
}
