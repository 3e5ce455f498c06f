package volume

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/claim"
)

// testWriter is a child with the ids of a container. Its image has the folder with the owner ofFolder, or else lacks it.
type testWriter struct {
	user, ofFolder int
	subfolder      string
	isJob          bool
}

// revision has the writers of a shared volume by their names.
type revision map[string]testWriter

// startWriter prepares the volume for one writer of a revision.
func (v ownedVolume) startWriter(r revision, name string, edits ...func(*Use)) {
	v.Helper()
	own := r[name]
	u := Use{UID: inside + own.user, GID: inside + own.user, Shared: true, Subfolder: own.subfolder}
	for _, path := range slices.Sorted(maps.Keys(r)) {
		user, ofFolder := uint32(inside+r[path].user), uint32(inside+r[path].ofFolder)
		ids := &claim.WriterIDs{UID: user, GID: user, FolderUID: ofFolder, FolderGID: ofFolder}
		u.Writers.List = append(u.Writers.List, claim.Writer{Path: path, Subfolder: r[path].subfolder, IsJob: r[path].isJob, IDs: ids})
	}
	if own.ofFolder != 0 {
		var err error
		u.Content, err = os.Open(v.TempDir())
		v.must(err)
		defer u.Content.Close()
		v.must(u.Content.Chown(inside+own.ofFolder, inside+own.ofFolder))
	}
	for _, edit := range edits {
		edit(&u)
	}
	v.must(PrepareForUse(v.data, u))
}

func (v ownedVolume) startWriters(r revision, names string) {
	v.Helper()
	for name := range strings.FieldsSeq(names) {
		v.startWriter(r, name)
	}
}

func TestImageOwnerGetsASharedVolumeInAnyOrder(t *testing.T) {
	for name, app := range map[string]testWriter{"user": {user: 5, ofFolder: 5}, "root that switches": {ofFolder: 5}} {
		for _, order := range []string{"app root helper", "root app helper", "helper app root", "root helper app", "helper root app"} {
			for _, sub := range []string{"", "sub"} {
				t.Run(fmt.Sprint(name, "/", order, "/", sub), func(t *testing.T) {
					app.subfolder = sub
					v, r := newOwnedVolume(t), revision{"app": app, "root": {subfolder: sub}, "helper": {user: 7, subfolder: sub}}
					v.must(PrepareForUse(v.data, Use{UID: inside + 9, GID: inside + 9, Shared: true, ReadOnly: true, Subfolder: sub}))
					first, rest, _ := strings.Cut(order, " ")
					v.startWriter(r, first)
					top, err := readOwner(v.data + "/" + sub)
					v.must(err)
					v.add(owners{sub + "/first": int(top.UID)})
					v.startWriters(r, rest+" "+order)
					v.expectOwners("after two starts each", owners{sub + "/": inside + 5, sub + "/first": inside + 5})
				})
			}
		}
	}
}

func TestImportedSharedVolumeGoesToTheImageOwner(t *testing.T) {
	r := revision{"app": {user: 5, ofFolder: 5}, "root": {}, "helper": {user: 7}}
	for _, ofArchive := range []int{0, 5, 501} {
		for _, order := range []string{"app root helper", "root helper app", "helper root app"} {
			v := newOwnedVolume(t)
			v.add(owners{".": ofArchive, "old": ofArchive})
			v.must(writeRecord(v.data, ownerRecord{TopMode: new(uint32(0o755))}))
			v.startWriters(r, order)
			v.expectOwners(fmt.Sprint(ofArchive, ", ", order), owners{".": inside + 5, "old": inside + 5})
		}
	}
}

func TestSharedVolumeFollowsItsWritersAndGoesBack(t *testing.T) {
	for name, test := range map[string]struct {
		before, after revision
		from, to      int
	}{
		"all to another user": {revision{"a": {user: 5}, "b": {user: 5}}, revision{"a": {user: 6}, "b": {user: 6}}, 5, 6},
		"all from root":       {revision{"a": {}, "b": {}}, revision{"a": {user: 6}, "b": {user: 6}}, 0, 6},
		"all from root that switches": {revision{"a": {ofFolder: 5}, "b": {ofFolder: 5}},
			revision{"a": {user: 6}, "b": {user: 6}}, 5, 6},
		"one by its image":   {revision{"a": {}, "b": {}}, revision{"a": {user: 6, ofFolder: 6}, "b": {}}, 0, 6},
		"one of two":         {revision{"a": {user: 5}, "b": {user: 5}}, revision{"a": {user: 6, ofFolder: 6}, "b": {user: 5}}, 5, 5},
		"all to root":        {revision{"a": {user: 5}, "b": {user: 5}}, revision{"a": {}, "b": {}}, 5, 5},
		"one beside root":    {revision{"a": {user: 5}, "b": {}}, revision{"a": {user: 6}, "b": {}}, 5, 5},
		"the same, but more": {revision{"a": {user: 5}, "b": {user: 6}}, revision{"a": {user: 5}, "b": {user: 6}, "c": {user: 6}}, 5, 5},
	} {
		for _, sub := range []string{"", "sub"} {
			t.Run(name+"/"+sub, func(t *testing.T) {
				for _, r := range []revision{test.before, test.after} {
					for name, w := range r {
						w.subfolder = sub
						r[name] = w
					}
				}
				v := newOwnedVolume(t)
				all := func(uid int) owners {
					return owners{sub + "/": inside + uid, sub + "/d/": inside + uid, sub + "/d/file": inside + uid, sub + "/other": inside + 9}
				}
				v.startWriters(test.before, "a b")
				v.add(all(test.from))
				for range 2 {
					v.startWriters(test.after, "a")
					v.expectOwners("after the first start", all(test.to))
					v.startWriter(test.after, "b", func(u *Use) { u.UID, u.Content = inside+test.before["b"].user, nil }) // an old instance
					v.startWriters(test.after, "b a")
					v.expectOwners("after the update", all(test.to))
					v.startWriters(test.before, "a b")
					v.expectOwners("after the rollback", all(test.from))
				}
			})
		}
	}
}

func TestRestartTakesNoSharedVolume(t *testing.T) {
	v, both := newOwnedVolume(t), revision{"a": {user: 5, ofFolder: 5}, "b": {user: 6, ofFolder: 6}}
	v.startWriters(both, "a b")
	v.expectOwners("with two images that own the empty folder", owners{".": inside + 5})
	v.add(owners{"file": inside + 5})
	v.startWriters(revision{"b": both["b"]}, "b")
	v.expectOwners("after the owner was removed", owners{".": inside + 5, "file": inside + 5})

	v, withJob := newOwnedVolume(t), revision{"a": {user: 5}, "job": {user: 6, ofFolder: 6, isJob: true}}
	v.startWriters(withJob, "a")
	v.add(owners{"file": inside + 5})
	v.startWriters(withJob, "job")
	v.expectOwners("after the first run of a job", owners{".": inside + 5, "file": inside + 5})

	v, withRoot := newOwnedVolume(t), revision{"root": {ofFolder: 5}}
	v.startWriters(withRoot, "root")
	v.add(owners{".": inside + 8})
	v.startWriters(withRoot, "root")
	v.expectOwners("after the program has chosen an owner", owners{".": inside + 8})
}

func TestRollbackAfterAnEmptySharedVolumeWasTaken(t *testing.T) {
	v, before := newOwnedVolume(t), revision{"a": {user: 5}, "root": {}}
	v.startWriters(before, "a root")
	v.startWriters(revision{"a": {user: 6, ofFolder: 6}, "root": {}}, "a")
	v.expectOwners("after the update", owners{".": inside + 6})
	v.add(owners{"new": inside + 6})
	v.startWriters(before, "a")
	v.expectOwners("after the rollback", owners{".": inside + 5, "new": inside + 5})
}

func TestFilesThatRootWritesDuringAnUpdateAreHandedOver(t *testing.T) {
	v, after := newOwnedVolume(t), revision{"a": {user: 5}, "b": {user: 5}}
	v.startWriters(revision{"a": {}, "b": {}}, "a b")
	v.startWriter(after, "a", func(u *Use) { u.Writers.RootStillRuns = true })
	v.add(owners{"late": inside})
	v.startWriters(after, "b")
	v.add(owners{"by hand": inside})
	v.startWriters(after, "a b")
	v.expectOwners("after the update", owners{"late": inside + 5, "by hand": inside})
}

func TestSharedVolumeWithoutRecordedWritersFollows(t *testing.T) {
	v := newOwnedVolume(t)
	v.add(owners{".": inside + 5, "a": inside + 5, "b": inside})
	v.must(writeRecord(v.data, ownerRecord{User: &owner{inside + 5, inside + 5}}))
	after := revision{"a": {user: 6}, "b": {user: 6}}
	v.startWriter(after, "a", func(u *Use) { u.Writers.List[1].IDs = nil })
	if o, err := describeOwner(v.data, ""); err != nil || o.UID != inside+5 || o.Empty || o.Unused || o.KnowsWriters {
		t.Errorf("while the user of a writer is unknown, the owner is %+v: %v", o, err)
	}
	v.startWriters(after, "a")
	v.expectOwners("after the update", owners{".": inside + 6, "a": inside + 6, "b": inside + 6})
}
