package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/claim"
)

// fakeStore has volumes that are nothing but a seal.
type fakeStore struct {
	imageStore

	mu       sync.Mutex
	obstacle *claim.Obstacle
	sealed   map[string]uint64 // by the name of the volume
	owners   map[string]int

	// The hooks are set before the first start.
	onCheck, onChangeOwner func()
}

func newFakeStore(t testing.TB) *fakeStore {
	return &fakeStore{
		imageStore: imageStore{t.TempDir()}, sealed: make(map[string]uint64), owners: make(map[string]int),
		onCheck: func() {}, onChangeOwner: func() {},
	}
}

func (s *fakeStore) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

func (s *fakeStore) CheckFolders(f *claim.Folders, _ time.Duration) *claim.Obstacle {
	defer s.onCheck()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range f.Volumes {
		if s.sealed[v.Name] >= v.Opened {
			return &claim.Obstacle{Reason: v.Name + " is sealed"}
		}
	}
	return s.obstacle
}

func (s *fakeStore) ChangeOwner(v claim.Volume, uid, _ int) error {
	s.onChangeOwner()
	s.update(func() { s.owners[v.Name] = uid })
	return nil
}

func volumesNamed(opened uint64, names ...string) *claim.Folders {
	var f claim.Folders
	for _, name := range names {
		f.Volumes = append(f.Volumes, claim.Volume{Name: name, Path: "/" + name, Generation: 1, Opened: opened})
	}
	return &f
}

var sleepsLong = []string{"sleep", "600"}

// waitsFor returns when the child with this key reports that its start waits for this reason.
func (g *rig) waitsFor(key, reason string) {
	g.Helper()
	eventually(g, key+" waits: "+reason, func() bool {
		return slices.ContainsFunc(g.Live(), func(p Process) bool {
			return p.Key == key && p.PID == 0 && p.Waiting == reason && !p.WaitingSince.IsZero()
		})
	})
}

func (g *rig) expectInUse(want ...string) {
	g.Helper()
	if got, err := g.FoldersInUse(); err != nil || !slices.Equal(got, want) {
		g.Fatalf("in use: %q, %v; want %q", got, err, want)
	}
}

func TestStartWaitsForItsFiles(t *testing.T) {
	store, files := newFakeStore(t), t.TempDir()
	store.obstacle = &claim.Obstacle{Reason: "fetching\x1b its files"}
	g := newRig(t, Config{Store: store})
	g.start(Spec{Argv: sleepsLong, Dir: files, Folders: &claim.Folders{Files: files}})
	g.waitsFor("c", "fetching  its files")
	g.expectInUse(files)

	g.start(Spec{Key: "other", Argv: sleepsLong})
	g.wait("other", Up)
	store.update(func() { store.obstacle = nil })
	g.wait("c", Up)
	if p := g.Live()[0]; p.Waiting != "" || !p.WaitingSince.IsZero() {
		t.Errorf("a running child still waits: %+v", p)
	}
	g.Kill("c")
	g.wait("c", Exited)
	g.expectInUse()
}

func TestObstaclesThatEndAStart(t *testing.T) {
	store := newFakeStore(t)
	g := newRig(t, Config{Store: store})
	files := filepath.Join(t.TempDir(), "files")
	for outcome, unfit := range map[claim.Outcome]bool{claim.Unfit: true, claim.Fail: false} {
		store.update(func() { store.obstacle = &claim.Obstacle{Outcome: outcome, Reason: "no room"} })
		g.start(Spec{Argv: sleepsLong, Folders: &claim.Folders{Files: files}})
		if e := g.wait("c", Failed); e.Unfit != unfit || e.Err != "cannot start: no room" {
			t.Errorf("outcome %d: %s, unfit: %v", outcome, e, e.Unfit)
		}
	}
	countUnfit := func() int {
		g.recheckUnfitSpecs()
		g.mu.Lock()
		defer g.mu.Unlock()
		return len(g.unfitSpecs)
	}
	if n := countUnfit(); n != 1 {
		t.Fatalf("%d specs are rechecked while the files are missing, want 1", n)
	}
	if err := os.Mkdir(files, 0o755); err != nil {
		t.Fatal(err)
	}
	countUnfit()
	g.wait("c", Found)
}

func TestTwoStartsNeverShareAVolume(t *testing.T) {
	g := newRig(t, Config{Store: newFakeStore(t)})
	g.start(Spec{Key: "first", Argv: sleepsLong, Folders: volumesNamed(1, "b")})
	g.wait("first", Up)
	g.start(Spec{Key: "ab", Argv: []string{"true"}, Folders: volumesNamed(1, "a", "b")})
	g.start(Spec{Key: "ba", Argv: []string{"true"}, Folders: volumesNamed(1, "b", "a")})
	g.waitsFor("ab", "volume b is still used by first")
	g.waitsFor("ba", "volume b is still used by first")
	g.expectInUse("/b") // a start that waits holds none of its volumes

	g.Kill("first")
	g.wait("ab", Exited)
	g.wait("ba", Exited)
	g.expectInUse()
}

func TestSealedVolumeOpensWithANewOrder(t *testing.T) {
	store := newFakeStore(t)
	// The seal arrives just after the first check, when the start has not listed the volume yet.
	store.onCheck = sync.OnceFunc(func() { store.update(func() { store.sealed["db"] = 7 }) })
	g := newRig(t, Config{Store: store})
	g.start(Spec{Argv: sleepsLong, Folders: volumesNamed(5, "db")})
	g.waitsFor("c", "db is sealed")
	g.expectInUse() // otherwise the last pass of the move would wait for ever

	g.UpdateFolders("c", volumesNamed(8, "db"))
	g.wait("c", Up)
	g.expectInUse("/db")
	store.update(func() {
		if uid, changed := store.owners["db"]; !changed || uid != os.Getuid() {
			t.Errorf("owners: %v", store.owners)
		}
	})
}

func TestVolumeStaysInUseWhileItsOwnerChanges(t *testing.T) {
	store, finish := newFakeStore(t), make(chan struct{})
	store.onChangeOwner = func() { <-finish }
	g := newRig(t, Config{Store: store})
	g.start(Spec{Argv: sleepsLong, Folders: volumesNamed(1, "db")})
	g.waitsFor("c", "giving its volumes to its user")
	g.Stop("c", "test")
	if e := g.wait("c", Failed); !e.Requested {
		t.Errorf("got %s", e)
	}
	g.expectInUse("/db")
	close(finish)
	eventually(t, "the volume is free", func() bool {
		paths, _ := g.FoldersInUse()
		return len(paths) == 0
	})
}

// The runner is replaced during before_start, while the program runs, and during after_stop.
func TestFoldersStayInUseAcrossRunners(t *testing.T) {
	s, h, store := newStage(t), newHeirs(t, 4), newFakeStore(t)
	next := func() *rig {
		r := h.attach()
		r.cfg.Store = store
		return startRig(t, r)
	}
	spec := s.child(Hooks{BeforeStart: shellHooks(gate("before")), AfterStop: shellHooks(gate("after"))})
	spec.Folders = volumesNamed(1, "db")
	spec.Folders.Files = t.TempDir()
	want := slices.Sorted(slices.Values([]string{"/db", spec.Folders.Files}))
	g := next()
	g.start(spec)
	s.reach("before")
	s.handOver(g)
	if _, err := g.FoldersInUse(); err != ErrClosed {
		t.Errorf("a runner that has ended answers with %v", err)
	}

	store.update(func() { store.sealed["db"] = 2 }) // the move waits for this child, so the child must not wait for the move
	g = next()
	g.expectInUse(want...)
	s.write("before", "")
	g.wait("c", Up)
	s.handOver(g)

	g = next()
	g.expectInUse(want...)
	g.Stop("c", "test")
	s.reach("after")
	s.handOver(g)

	g = next()
	g.expectInUse(want...)
	s.write("after", "")
	g.wait("c", Exited)
	g.expectInUse()
}

func TestStoreBehindAClosedFolder(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can start a child as another user")
	}
	private := t.TempDir()
	if err := os.Chmod(private, 0o700); err != nil {
		t.Fatal(err)
	}
	folders := &claim.Folders{Volumes: []claim.Volume{{Name: "db", Path: filepath.Join(private, "db"), Opened: 1}}}
	g := newRig(t, Config{Store: newFakeStore(t)})
	spec := Spec{Argv: sleepsLong, User: "12345", Folders: folders}
	g.start(spec)
	e := g.wait("c", Failed)
	for _, text := range []string{e.Err, fmt.Sprint(g.Check(spec))} {
		if !e.Unfit || !strings.Contains(text, "may not enter") || !strings.Contains(text, "--store") {
			t.Errorf("unfit: %v, error: %s", e.Unfit, text)
		}
	}
}
