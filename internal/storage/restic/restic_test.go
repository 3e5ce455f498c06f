package restic

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/tree"
)

const day = 24 * time.Hour

var noon = time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)

func snapshotAt(age time.Duration, identity string) Snapshot {
	at := tree.WallTimeOf(noon.Add(-age))
	return Snapshot{ID: identity + " " + age.String(), Volume: "shop/data", Identity: identity, Backup: NameInCluster("c", uint64(at)), Volumes: 1, At: at}
}

func TestOnlySnapshotsOfTheSameVolumeExpire(t *testing.T) {
	stored := []Source{{Snapshot: snapshotAt(0, "new")}}
	existing := []Snapshot{snapshotAt(90*day, "lost"), snapshotAt(14*day+time.Hour, "new"), snapshotAt(13*day, "new"), snapshotAt(2*day, "new"), snapshotAt(day, "new")}
	if ids := findExpired(existing, stored, 14*day); ids != nil {
		t.Errorf("%v are removed an hour after they have expired", ids)
	}
	existing = slices.Insert(existing, 1, snapshotAt(16*day, "new"))
	if ids := findExpired(existing, stored, 14*day); !slices.Equal(ids, []string{"new 384h0m0s", "new 337h0m0s"}) {
		t.Errorf("%v are removed", ids)
	}
	if ids := findExpired(existing, stored, 0); ids != nil {
		t.Errorf("%v are removed without keep", ids)
	}
}

func TestNewestSnapshotsNeverExpire(t *testing.T) {
	var existing []Snapshot
	for i, number := range []uint64{12, 7, 8, 9, 10, 11} { // the last backup was made with a clock that was far behind
		s := snapshotAt(time.Duration(100-i)*day, "new")
		s.Backup = NameInCluster("c", number)
		s.ID = s.Backup
		existing = append(existing, s)
	}
	existing[5].Volumes = 2 // an incomplete backup does not count
	if ids := findExpired(existing, []Source{{Snapshot: snapshotAt(0, "new")}}, day); !slices.Equal(ids, []string{"c-7", "c-11"}) {
		t.Errorf("%v are removed", ids)
	}
}

func TestTagsAreReadBack(t *testing.T) {
	want := snapshotAt(0, "c-7")
	want.ID, want.Bytes = strings.Repeat("a", 64), 42
	const stored = "selfware=shop,volume=shop/data,identity=c-7,backup=c-1769860800000,volumes=1,bytes=42,at=1769860800000"
	if got, isOurs := parseSnapshot("shop", want.ID, strings.Split(stored, ",")); !isOurs || got != want || want.tags() != stored {
		t.Errorf("got %+v and the tags %s", got, want.tags())
	}
	if _, isOurs := parseSnapshot("blog", want.ID, strings.Split(stored, ",")); isOurs {
		t.Error("a snapshot of another tree is accepted")
	}
}

// installFakeProgram puts a script in the place of a program.
func installFakeProgram(t *testing.T, name, script string) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

func TestErrorsHaveNoSecrets(t *testing.T) {
	installFakeProgram(t, "restic", `echo "retrying" >&2; echo "Fatal: $RESTIC_REPOSITORY refuses $KEY" >&2; exit 1`)
	c := Client{Address: "rest:https://ann:hunter2@example.com/x", SecretEnv: [][]byte{[]byte("KEY=swordfish")}}
	_, err := c.List(t.Context(), "shop")
	if err == nil || !strings.HasSuffix(err.Error(), "example.com/x refuses (secret)") || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v", err)
	}
	c.Address = "rest:https://ann:hunter2/x@example.com/"
	if got := c.withoutSecrets(`parse "https://ann:hunter2/x@example.com/": invalid port ":hunter2" after host`); strings.Contains(got, "hunter2") {
		t.Errorf("an invalid address gives %q", got)
	}
	t.Setenv("PATH", t.TempDir())
	if _, err := c.List(t.Context(), "shop"); !errors.Is(err, ErrNotInstalled) {
		t.Errorf("without restic, got %v", err)
	}
}

func newSource(t *testing.T, s Snapshot, content string) Source {
	source := Source{Snapshot: s, Dir: t.TempDir(), Entries: []string{"data"}}
	if err := errors.Join(os.Mkdir(filepath.Join(source.Dir, "data"), 0o700), os.WriteFile(filepath.Join(source.Dir, "data", "rows"), []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
	return source
}

// leaveStaleLock kills a restic that holds a lock on the repository.
func leaveStaleLock(t *testing.T, c Client) {
	cmd := exec.Command("restic", "backup", "--stdin")
	cmd.Env = c.environment()
	input, err := cmd.StdinPipe()
	if err := errors.Join(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	defer input.Close()
	poll.Until(t, "restic has a lock", func() bool {
		locks, _ := os.ReadDir(filepath.Join(c.Address, "locks"))
		return slices.ContainsFunc(locks, func(lock os.DirEntry) bool { return snapshotID.MatchString(lock.Name()) })
	})
	_ = cmd.Process.Signal(syscall.SIGKILL)
	_ = cmd.Wait() // it was killed
}

func TestWithRestic(t *testing.T) {
	c := newClient(t, filepath.Join(t.TempDir(), "repo"))
	half := snapshotAt(20*day, "new")
	half.Volumes = 2
	mustStore(t, c, newSource(t, snapshotAt(90*day, "lost"), "lost"))
	mustStore(t, c, newSource(t, half, "half"))
	if backups, err := c.List(t.Context(), "shop"); err != nil || len(backups) != 1 {
		t.Fatalf("with half a backup, the list is %v (%v)", backups, err)
	}
	leaveStaleLock(t, c)
	latest := newSource(t, snapshotAt(0, "new"), "latest")
	latest.Backup = snapshotAt(90*day, "lost").Backup // as after a return to a snapshot of the machine
	mustStore(t, c, latest)
	mustStore(t, c, latest) // as after a restart of the node
	all, err := c.listAll(t.Context(), "shop", shortPatience)
	if err != nil || len(all) != 2 || all[0].Identity != "lost" || all[1].At != latest.At {
		t.Fatalf("the snapshots are %+v (%v)", all, err)
	}
	dir := t.TempDir()
	err = c.Restore(t.Context(), all[1].ID, dir)
	if rows, _ := os.ReadFile(filepath.Join(dir, "data", "rows")); err != nil || string(rows) != "latest" {
		t.Errorf("restored %q: %v", rows, err)
	}
	c.Env = []string{"RESTIC_PASSWORD=wrong"}
	if _, err := c.Store(t.Context(), []Source{latest}); err == nil || !strings.Contains(err.Error(), "wrong password") {
		t.Errorf("with a wrong password, got %v", err)
	}
}

func TestRepeatedNumberIsAnotherBackup(t *testing.T) {
	before, after := snapshotAt(day, "same"), snapshotAt(0, "same")
	after.Backup = before.Backup
	if id := findSnapshotID([]Snapshot{before}, after); id != "" {
		t.Errorf("the snapshot %q counts as the new backup", id)
	}
	if got := completeBackups([]Snapshot{before, after, after}); len(got) != 2 {
		t.Errorf("got %v, want two backups", got)
	}
	before.Volumes, after.Volumes, after.Volume = 2, 2, "shop/wal"
	if got := completeBackups([]Snapshot{before, after}); len(got) != 0 {
		t.Errorf("halves of two backups are listed as %v", got)
	}
}

func TestRepeatedIDIsAnotherVolume(t *testing.T) {
	for created, want := range map[tree.WallTime]string{0: "c-7", 1000: "c-7-1000"} {
		if got := VolumeIdentity("c", 7, created); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSettingsHideNoSnapshot(t *testing.T) {
	listed := `[{"id": "` + strings.Repeat("a", 64) + `", "tags": ["` + strings.ReplaceAll(snapshotAt(0, "c-7").tags(), ",", `", "`) + `", "volume", "volume=db"]}]`
	installFakeProgram(t, "restic", `if [ -n "$RESTIC_HOST$RESTIC_IGNORE_INODE" ]; then echo []; else echo '`+listed+`'; fi`)
	c := Client{Env: []string{"RESTIC_IGNORE_INODE=true"}, SecretEnv: [][]byte{[]byte("RESTIC_HOST=shop")}}
	if backups, err := c.List(t.Context(), "shop"); err != nil || len(backups) != 1 {
		t.Errorf("the list is %v (%v)", backups, err)
	}
	for _, flags := range []string{"--host shop", "-Hshop", "--no-cache --tag=nightly"} {
		c.Env = []string{"RESTIC_FLAGS=" + flags}
		if _, err := c.List(t.Context(), "shop"); err == nil || !strings.Contains(err.Error(), "would hide snapshots") {
			t.Errorf("with %s, got %v", flags, err)
		}
	}
}
