package restic

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/need"
)

// strictRestic lists snapshots as version 0.20 does, which prints nothing if it cannot read one. Each file in the repository's
// folder is a snapshot, and has its JSON or one of these words:
//
//	damaged  it cannot be read
//	removed  another program removes it just before it is read
//	retried  the server keeps answering with an error
const strictRestic = `cd "$RESTIC_REPOSITORY"
[ "$1" = list ] && exec ls
ids= tag= list=
for a; do case $a in --tag=*) tag=1;; snapshots|-*) ;; *) ids="$ids $a";; esac; done
[ -n "$ids" ] && [ -n "$tag" ] && { echo "explicit snapshot ids are given" >&2; exit 1; }
for id in ${ids:-*}; do
	read -r content <"$id"
	case $content in
	"{"*) list="$list,$content"; continue;;
	removed) rm "$id";;
	retried) printf 'Load(<snapshot/%.10s>, 0, 0) returned error, retrying after 1s: 500\n' "$id" >&2; exec sleep 1000;;
	esac
	printf '{"message_type":"exit_error","code":1,"message":"failed to load snapshot %.8s: it is %s"}\n' "$id" "$content" >&2
	exit 1
done
echo "[${list#,}]"
`

// newStrictRepository returns a client for strictRestic. Each of files is the beginning of an id, a space, and either a word
// for strictRestic, or the tree of a readable snapshot.
func newStrictRepository(t *testing.T, files ...string) Client {
	installFakeProgram(t, "restic", strictRestic)
	c := Client{Address: t.TempDir()}
	for i, file := range files {
		id, content, _ := strings.Cut(file, " ")
		id += strings.Repeat("0", 64-len(id))
		if content == "shop" || content == "blog" {
			s := snapshotAt(time.Duration(-i)*day, "new")
			s.Volume = content + "/data"
			content = fmt.Sprintf(`{"id": %q, "tags": ["%s"]}`, id, strings.ReplaceAll(s.tags(), ",", `", "`))
		}
		if err := os.WriteFile(filepath.Join(c.Address, id), []byte(content+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// expectListing compares the ids of the snapshots of shop without their padding, and the beginning of the UnreadableError.
func expectListing(t *testing.T, c Client, p patience, wantIDs, wantError string) {
	t.Helper()
	all, err := c.listAll(t.Context(), "shop", p)
	var ids []string
	for _, s := range all {
		ids = append(ids, strings.TrimRight(s.ID, "0"))
	}
	unreadable, _ := errors.AsType[UnreadableError](err)
	if strings.Join(ids, " ") != wantIDs || (err != nil) != (wantError != "") || !strings.HasPrefix(string(unreadable), wantError) {
		t.Errorf("got %v and the error %v, want [%s] and an UnreadableError with %q", ids, err, wantIDs, wantError)
	}
}

func TestUnreadableSnapshotHidesOnlyItself(t *testing.T) {
	for _, c := range []struct{ files, ids, err string }{
		{"a shop, b damaged, c shop, d blog", "a c", "restic cannot read the snapshot b0000000 (failed to load snapshot b0000000: it is damaged); in the folder"},
		{"a damaged, b shop, c damaged, d shop, e damaged", "b d", "restic cannot read the snapshots a0000000, c0000000 and e0000000 ("},
		{"a damaged", "", "restic cannot read the snapshot a0000000 ("},
		{"aaaaaaaa1 shop, aaaaaaaa2 damaged, aaaaaaaa3 shop, b shop", "aaaaaaaa1 aaaaaaaa3 b", "restic cannot read the snapshot aaaaaaaa ("},
		{"a removed, b shop, c removed", "b", ""},
		{"a damaged, b shop, c removed", "b", "restic cannot read the snapshot a0000000 ("},
	} {
		expectListing(t, newStrictRepository(t, strings.Split(c.files, ", ")...), shortPatience, c.ids, c.err)
	}
}

func TestManySnapshotsAreListedBesideAnUnreadableOne(t *testing.T) {
	need.NotShort(t)
	files := []string{"f damaged"}
	for i := range maxSnapshotArguments + 1 {
		files = append(files, fmt.Sprintf("%08x shop", i))
	}
	backups, err := newStrictRepository(t, files...).List(t.Context(), "shop")
	if _, is := errors.AsType[UnreadableError](err); !is || len(backups) != maxSnapshotArguments+1 {
		t.Errorf("got %d backups (%v)", len(backups), err)
	}
}

func TestSnapshotThatIsRetriedWithoutEndHidesOnlyItself(t *testing.T) {
	need.NotShort(t)
	p := patience{time.Second, shortPatience.work}
	expectListing(t, newStrictRepository(t, "a shop", "b retried", "c shop"), p, "a c", "restic cannot read the snapshot b0000000 (")

	_, err := newStrictRepository(t, "a retried", "b retried", "c retried", "d retried", "e retried").listAll(t.Context(), "shop", p)
	if _, is := errors.AsType[UnreadableError](err); is || err == nil {
		t.Errorf("a server that returns no snapshot gives %v", err)
	}
}

func TestWarningsOfOlderVersionsNameTheSnapshot(t *testing.T) {
	id := strings.Repeat("a", 64)
	for _, warning := range []string{
		"could not load snapshot aaaaaaaa: invalid data returned",
		`Ignoring "` + id + `": failed to load snapshot aaaaaaaa: invalid data returned`,
	} {
		installFakeProgram(t, "restic", "echo '"+warning+"' >&2; echo []")
		expectListing(t, Client{}, shortPatience, "", "restic cannot read the snapshot aaaaaaaa (")
	}
}

func TestBackupIsStoredAndRestoredBesideUnreadableSnapshots(t *testing.T) {
	c, dir := newClient(t, t.TempDir()), t.TempDir()
	mustStore(t, c, newSource(t, snapshotAt(day, "new"), "older"))
	for digit, size := range map[string]int{"a": 0, "b": 200} {
		if err := os.WriteFile(filepath.Join(c.Address, "snapshots", strings.Repeat(digit, 64)), make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c.Task.CheckPart = 1
	found := mustStore(t, c, newSource(t, snapshotAt(0, "new"), "newer"))
	t.Logf("%+v", found)
	if !strings.Contains(found.Unreadable, "aaaaaaaa and bbbbbbbb") || !found.Check.IsDamaged || strings.Contains(found.Check.Fault, "open an issue") {
		t.Errorf("found %+v", found)
	}
	backups, err := c.List(t.Context(), "shop")
	if _, is := errors.AsType[UnreadableError](err); !is || len(backups) != 2 {
		t.Fatalf("the list is %v (%v)", backups, err)
	}
	err = c.Restore(t.Context(), backups[1][0].ID, dir)
	if rows, _ := os.ReadFile(filepath.Join(dir, "data", "rows")); err != nil || string(rows) != "newer" {
		t.Errorf("restored %q: %v", rows, err)
	}
}
