package core

import (
	"maps"
	"slices"
	"testing"

	"github.com/selfware/selfware/tree"
)

func withEncrypted(id string) func(*tree.Spec) {
	return func(s *tree.Spec) {
		s.Children[0].Program.SecretEnv = map[string]string{"PASSWORD": tree.EncryptedName("t", id), "KEY": "t/key"}
	}
}

func TestEachEncryptedVisitsEveryValueThatMayBeNeeded(t *testing.T) {
	w := runSingleWeb(t, finishedLevel, withEncrypted("base"), stopFirst)
	w.must(tree.Edit{Spec: webSpec(0, withEncrypted("stopping"), stopFirst)})
	w.obeyUntilTrial()
	for _, id := range []string{"earlier", "current"} {
		w.must(tree.Edit{Spec: webSpec(0, withEncrypted(id), func(s *tree.Spec) { s.Children[0].ID = "api" })})
	}
	w.tree.revisions.versions = w.tree.revisions.versions[2:] // as if the first two revisions were no longer kept
	seen := make(map[string]bool)
	w.tree.EachEncrypted(func(_, name string) { seen[name] = true })
	if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, []string{"t/@base", "t/@current", "t/@earlier", "t/@stopping"}) {
		t.Errorf("got %v", got)
	}
}

func TestEachEncryptedBeginsWithTheCurrentSpec(t *testing.T) {
	w := runSingleWeb(t, finishedLevel, withEncrypted("old"))
	w.must(tree.Pause{Path: "t/web"})
	w.must(tree.Edit{Spec: webSpec(0, withEncrypted("new"))})
	var names []string
	w.tree.EachEncrypted(func(_, name string) { names = append(names, name) })
	if !slices.Equal(slices.Compact(names), []string{"t/@new", "t/@old"}) {
		t.Errorf("got %v", names)
	}
}

func TestSetEncryptedChangesTheDigest(t *testing.T) {
	w := runSingleWeb(t, finishedLevel, withEncrypted("a"))
	w.tree.SetEncrypted([]tree.Secret{{Name: "t/@a", Version: 1}})
	if w.tree.Digest(jsonHasher{w.rig}) == w.digest {
		t.Error("the digest has not changed")
	}
}
