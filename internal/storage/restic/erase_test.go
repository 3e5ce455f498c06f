package restic

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

func TestErasureCoversOnlyEarlierVolumesOfItsCluster(t *testing.T) {
	e := plan.Erasure{Number: 10, Volumes: []string{"shop/data"}}
	for identity, want := range map[string]bool{"c-9-1000": true, "c-9": true, "c-11-1000": false} {
		if s := snapshotAt(0, identity); s.IsErasedBy(e, "c") != want || s.IsErasedBy(e, "rehearsal") {
			t.Errorf("P45: the volume %s must be erased: %v", identity, want)
		}
	}
}

func TestErasedDataLeavesTheRepository(t *testing.T) {
	c := newClient(t, filepath.Join(t.TempDir(), "repo"))
	var sources []Source
	for _, name := range []string{"acme", "bolt", "core"} { // a shared volume links them
		s := snapshotAt(0, "c-7")
		s.Volume, s.Volumes = "shop/data/"+name, 3
		sources = append(sources, newSource(t, s, "rows of "+name))
	}
	_, err := c.Store(t.Context(), sources)
	before, listErr := c.List(t.Context(), "shop")
	if err != nil || listErr != nil {
		t.Fatal(err, listErr)
	}
	for _, name := range []string{"acme", "bolt"} { // the second has the tag of the first
		if exists, err := c.Erase(t.Context(), "shop", func(s Snapshot) bool { return s.Volume == "shop/data/"+name }); err != nil || !exists {
			t.Fatal(exists, err)
		}
	}
	if left, err := c.List(t.Context(), "shop"); err != nil || len(left) != 1 || len(left[0]) != 1 || left[0][0].Name() != before[0][2].Name() {
		t.Errorf("of %+v, the list has %+v (%v)", before, left, err)
	}
	blobs, err := c.run(t.Context(), call{args: []string{"list", "blobs"}, patience: shortPatience})
	for name, want := range map[string]bool{"acme": false, "bolt": false, "core": true} {
		if id := fmt.Sprintf("%x", sha256.Sum256([]byte("rows of "+name))); err != nil || strings.Contains(string(blobs.stdout), id) != want {
			t.Errorf("P45: the repository must have the data of %s: %v (%v)", name, want, err)
		}
	}
}

func TestErasureNeedsTheRepositoryThatHadTheBackups(t *testing.T) {
	everything := func(Snapshot) bool { return true }
	c := newClient(t, filepath.Join(t.TempDir(), "repo"))
	if exists, err := c.Erase(t.Context(), "shop", everything); exists || err != nil {
		t.Errorf("before the first backup, got %v and %v", exists, err)
	}
	c.Task.ID = strings.Repeat("a", 64)
	if _, err := c.Erase(t.Context(), "shop", everything); err == nil {
		t.Error("a repository that has gone missing counts as erased")
	}
	c = newClient(t, filepath.Join(t.TempDir(), "unmounted", "repo"))
	if _, err := c.Erase(t.Context(), "shop", everything); err == nil {
		t.Error("a disk that is not mounted counts as erased")
	}
}

func TestErasureMarksAllBackupsInOneRun(t *testing.T) {
	var listed []listedSnapshot
	var staying []string
	for backup := range 30 {
		for _, name := range []string{"acme", "bolt"} {
			s := Snapshot{Volume: "shop/data/" + name, Identity: "c-7", Backup: fmt.Sprint("c-", backup), Volumes: 2, At: tree.WallTime(backup + 1)}
			listed = append(listed, listedSnapshot{ID: fmt.Sprintf("%064x", len(listed)), Tags: strings.Split(s.tags(), ",")})
		}
		staying = append(staying, listed[len(listed)-1].ID)
	}
	list, err := json.Marshal(listed)
	if err != nil {
		t.Fatal(err)
	}
	calls := filepath.Join(t.TempDir(), "calls")
	installFakeProgram(t, "restic", fmt.Sprintf(`case " $* " in
		*" cat "*) echo '{"id": "%s"}';;
		*" snapshots "*) echo '%s';;
		*" tag "*) echo "$*" >>'%s';;
	esac`, strings.Repeat("a", 64), list, calls))
	if _, err := (Client{Address: "/repo"}).Erase(t.Context(), "shop", func(s Snapshot) bool { return s.Volume == "shop/data/acme" }); err != nil {
		t.Fatal(err)
	}
	want := " --add=erased=shop/data/acme " + strings.Join(staying, " ") + "\n"
	if got, err := os.ReadFile(calls); err != nil || strings.Count(string(got), "\n") != 1 || !strings.HasSuffix(string(got), want) {
		t.Errorf("restic tag ran %d times (%v), want once with:%s", strings.Count(string(got), "\n"), err, want)
	}
}
