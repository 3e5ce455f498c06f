package runner

import (
	"maps"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/claim"
)

// recordingStore is a fakeStore that knows the user of no volume.
type recordingStore struct {
	*fakeStore
	recorded map[string]int
}

func (s recordingStore) RecordUser(v claim.Volume, uid int) error {
	s.update(func() { s.recorded[v.Name] = uid })
	return nil
}

func TestStoreLearnsThatAnAdoptedChildRanAsRoot(t *testing.T) {
	need.Root(t)
	s, h, store := newStage(t), newHeirs(t, 2), recordingStore{newFakeStore(t), map[string]int{}}
	next := func() *rig {
		r := h.attach()
		r.cfg.Store = store
		return startRig(t, r)
	}
	g := next()
	g.start(Spec{Argv: sleepsLong, Folders: volumesNamed(1, "db")})
	g.wait("c", Up)
	s.handOver(g)

	g = next()
	g.Stop("c", "test")
	g.wait("c", Exited)
	g.start(Spec{Key: "d", Argv: sleepsLong, Folders: volumesNamed(1, "db", "new")})
	g.wait("d", Up)
	store.update(func() {
		if !maps.Equal(store.recorded, map[string]int{"db": 0}) {
			t.Errorf("the recorded users are %v", store.recorded)
		}
	})
}
