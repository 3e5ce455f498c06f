package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// applyEncrypted applies a tree whose only child has a new encrypted value.
func applyEncrypted(treeName, id string, size int) Command {
	s, name := treeOf(treeName, "a"), tree.EncryptedName(treeName, id)
	s.Children[0].Program.SecretEnv = map[string]string{"DB": name}
	cmd := applyTree(s)
	cmd.Encrypted = []SecretChange{{Name: name, Data: make([]byte, size)}}
	return cmd
}

func (h *harness) secretNames() (names []string) {
	h.m.View(func(v View) {
		for _, x := range v.Secrets() {
			names = append(names, x.Name)
		}
	})
	return names
}

func TestEncryptedValuesLastAsLongAsTheirRevisions(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(4), secretSet("shop/db", 9))
	for i := range core.MaxVersions + 2 {
		h.must(applyEncrypted("shop", fmt.Sprint(i), 9))
	}
	if names := h.secretNames(); len(names) != core.MaxVersions+2 || slices.Contains(names, "shop/@0") {
		t.Errorf("stored: %v", names)
	}
	h.must(Command{Type: TypeVerb, Verb: &Verb{Verb: VerbRollout + string(tree.RolloutRevert), Path: "shop", Version: 2}})
	if len(h.pending()) != 1 || !bytes.Equal(h.restored().snapshot(), h.snapshot()) {
		t.Error("the oldest revision lacks its value, or a restored state differs")
	}
	h.must(deleteTree("shop"))
	if names := h.secretNames(); !slices.Equal(names, []string{"shop/db"}) {
		t.Errorf("stored after the delete: %v", names)
	}
}

func TestEncryptedValuesAreRefused(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(4), applyEncrypted("shop", "x", MaxSecret+1), secretSet("shop/db", 9))
	ofOtherTree, missing := applyEncrypted("mill", "y", 9), applyEncrypted("shop", "y", 9)
	ofOtherTree.Tree.Children[0].Program.SecretEnv["OTHER"] = "shop/@x"
	missing.Encrypted = nil
	for _, cmd := range []Command{
		ofOtherTree, missing, {Type: TypeBatch, Batch: []Command{missing}}, secretSet("shop/@x", 9), secretSet("shop/@x", 0),
	} {
		h.refused(tree.ErrRefused, cmd)
	}
	if names := h.secretNames(); !slices.Equal(names, []string{"shop/@x", "shop/db"}) {
		t.Errorf("stored: %v", names)
	}
}

func TestLimitsOfEncryptedValues(t *testing.T) {
	s, large := newState(), make([]byte, 4<<20)
	if s.addEncrypted([]SecretChange{{Name: "shop/@a", Data: large}, {Name: "shop/@b", Data: large}}) == nil {
		t.Error("a tree has 8 MiB")
	}
	s = newState()
	for i := range 8 {
		if err := s.addEncrypted([]SecretChange{{Name: fmt.Sprint(i, "/@a"), Data: large}}); (err != nil) != (i == 7) {
			t.Errorf("tree %d: %v", i, err)
		}
	}
}
