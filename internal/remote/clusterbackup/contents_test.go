package clusterbackup

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
)

func TestBackupHasTheCodeThatAWorkerKeeps(t *testing.T) {
	s, newer := statetest.New(t), statetest.StoreAndSite("b")
	s.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	s.Node("n1", nil)
	statetest.RollBackBesideStore(s.M, func(c fsm.Command) { s.Apply(c) }, "n1", statetest.StoreAndSite("a"), newer)
	s.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Path: "shop"}, Drop: []int{2}})
	s.M.View(func(v fsm.View) {
		kept := Folder{Tree: "shop", Digest: newer.Children[0].Program.Files[0].Digest, Current: true}
		if folders := foldersOf(v.Tree("shop")); !slices.Contains(folders, kept) {
			t.Errorf("the backup has the folders %v", folders)
		}
	})
}
