package volume

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/thindisk"
	"github.com/selfware/selfware/internal/wire/layout"
)

// inside is added to the ids of a container.
const inside = layout.FirstID

// netRaw is a value of capabilityXattr.
const netRaw = "\x01\x00\x00\x02\x00\x20\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"

// owners has the uid of each entry, which is also its gid. The names of folders, other than ".", end with a slash.
type owners map[string]int

// ownedVolume is the data of a volume without a node.
type ownedVolume struct {
	*testCluster
	data string
}

// needContainerIDs skips the test unless it can give files to any user.
func needContainerIDs(t *testing.T) {
	need.Root(t)
	if err := os.Chown(t.TempDir(), inside, inside); err != nil {
		t.Skip("needs a root that can give files to the users of containers")
	}
}

func newOwnedVolume(t *testing.T) ownedVolume {
	needContainerIDs(t)
	v := ownedVolume{&testCluster{T: t}, filepath.Join(t.TempDir(), dataFolder)}
	v.must(os.Mkdir(v.data, privateMode))
	return v
}

func startOn(data string, uid int) error {
	if uid >= inside {
		return PrepareForContainer(data, Use{UID: uid, GID: uid})
	}
	return ChangeOwner(data, uid, uid)
}

func (v ownedVolume) startAs(uid int) { v.must(startOn(v.data, uid)) }

func (v ownedVolume) add(entries owners) {
	for name, uid := range entries {
		full := v.data + "/" + name
		v.must(os.MkdirAll(filepath.Dir(full), 0o755))
		if name != "." && !strings.HasSuffix(name, "/") {
			v.must(os.WriteFile(full, []byte(name), 0o644))
		}
		v.must(os.Lchown(full, uid, uid))
	}
}

func (v ownedVolume) expectOwners(when string, want owners) {
	v.Helper()
	for name, uid := range want {
		if got, err := readOwner(v.data + "/" + name); err != nil || got != (owner{uint32(uid), uint32(uid)}) {
			v.Errorf("%s, %s belongs to %v, want %d: %v", when, name, got, uid, err)
		}
	}
}

func TestChangeOfUserAndRollback(t *testing.T) {
	for name, test := range map[string]struct {
		from, to      int
		before, after owners
	}{
		"root to a user": {0, 5, owners{".": 0, "a": 0, "b": 7, "c": 5}, owners{".": 5, "a": 5, "b": 7, "c": 5}},
		"the new user has the top": {0, 5,
			owners{".": 5, "a": 0, "d/": 5, "d/a": 5, "d/b": 0}, owners{".": 5, "a": 5, "d/": 5, "d/a": 5, "d/b": 5}},
		"a third user has the top": {0, 5, owners{".": 33, "a": 0, "b": 33, "c": 7}, owners{".": 5, "a": 5, "b": 5, "c": 7}},
		"a user to root":           {5, 0, owners{".": 5, "a": 5, "b": 7, "c": 0}, owners{".": 0, "a": 0, "b": 7, "c": 0}},
		"a user to another":        {5, 6, owners{".": 5, "a": 5, "b": 0, "c": 6}, owners{".": 6, "a": 6, "b": 0, "c": 6}},
		"in a container": {inside, inside + 5,
			owners{".": inside + 33, "a": inside, "b": inside + 33}, owners{".": inside + 5, "a": inside + 5, "b": inside + 5}},
		"into a container": {5, inside,
			owners{".": 5, "a": 5, "b": 7, "c": 0, "d": 70000}, owners{".": inside, "a": inside, "b": inside + 7, "c": inside, "d": inside}},
		"out of a container": {inside, 5,
			owners{".": inside + 33, "a": inside, "b": inside + 33, "c": 7}, owners{".": 5, "a": 5, "b": 5, "c": 7}},
	} {
		for _, interrupted := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " interrupted ", interrupted), func(t *testing.T) {
				v := newOwnedVolume(t)
				v.startAs(test.from)
				v.add(test.before)
				v.startAs(test.from)
				v.expectOwners("after a restart", test.before)
				v.startAs(test.to)
				v.expectOwners("after the change", test.after)
				if interrupted {
					r, err := readRecord(v.data)
					v.must(errors.Join(err, writeRecord(v.data, ownerRecord{User: &r.Last.From, Next: r.Last})))
					v.add(owners{".": test.before["."], "a": test.before["a"]})
				}
				v.startAs(test.from)
				v.expectOwners("after the rollback", test.before)
				v.startAs(test.to)
				v.expectOwners("after the second change", test.after)
			})
		}
	}
}

func TestRollbackGivesBackNewFiles(t *testing.T) {
	v := newOwnedVolume(t)
	v.startAs(0)
	v.add(owners{"db/": 5})
	v.startAs(5)
	v.add(owners{"new": 5, "db/new": 5})
	v.startAs(0)
	v.expectOwners("after the rollback", owners{".": 0, "new": 0, "db/": 5, "db/new": 5})
}

func TestRollbackRestoresThePrivilegesOfUnchangedFiles(t *testing.T) {
	v := newOwnedVolume(t)
	v.startAs(0)
	v.add(owners{"kept": 0, "changed": 0, "open": 0})
	for _, name := range listNames(v.data) {
		v.must(errors.Join(unix.Setxattr(v.data+"/"+name, capabilityXattr, []byte(netRaw), 0), unix.Chmod(v.data+"/"+name, 0o4755)))
	}
	v.startAs(5)
	writer, err := os.OpenFile(v.data+"/open", os.O_WRONLY, 0)
	v.must(errors.Join(err, os.WriteFile(v.data+"/changed", []byte("other"), 0)))
	defer writer.Close()
	v.startAs(0)
	for name, want := range map[string]bool{"kept": true, "changed": false, "open": false} {
		expectPrivileges(t, v.data+"/"+name, want)
	}
}

func expectPrivileges(t *testing.T, path string, want bool) {
	t.Helper()
	info, err := os.Stat(path)
	size, _ := unix.Getxattr(path, capabilityXattr, nil)
	if err != nil || (info.Mode()&os.ModeSetuid != 0) != want || (size > 0) != want {
		t.Errorf("%s is %+v (%v) with a capability of %d bytes; want privileges: %t", path, info, err, size, want)
	}
}

func TestVolumeWithoutARecord(t *testing.T) {
	written := owners{".": 33, "a": 33, "b": 0}
	for _, user := range []int{0, 5, 33} {
		v := newOwnedVolume(t)
		v.add(written)
		v.startAs(user)
		want := maps.Clone(written)
		if user != 0 {
			want["."], want["a"] = user, user
		}
		v.expectOwners(fmt.Sprint("for user ", user), want)
		v.startAs(0)
		v.expectOwners(fmt.Sprint("after a rollback from user ", user), written)
	}
	v := newOwnedVolume(t)
	v.add(written)
	v.must(errors.Join(RecordUser(v.data, 0), RecordUser(v.data, 7)))
	v.startAs(33)
	v.expectOwners("after root was recorded", owners{".": 33, "a": 33, "b": 33})
}

func TestUserChangesOnAFullDisk(t *testing.T) {
	v := ownedVolume{&testCluster{T: t}, thindisk.Mount(t).Dir + "/" + dataFolder}
	v.must(os.Mkdir(v.data, privateMode))
	v.startAs(5)
	v.add(owners{"a": 5})
	for i := range 2000 { // more than the disk has inodes
		_ = os.WriteFile(fmt.Sprint(v.data, "/filler", i), nil, 0o600)
	}
	for _, user := range []int{6, 6, 5} {
		v.startAs(user)
		v.expectOwners("on a full disk", owners{".": user, "a": user})
	}
}

func TestRollbackAfterAMove(t *testing.T) {
	needContainerIDs(t)
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		v, before := ownedVolume{c, c.a.data()}, owners{".": 33, "a": 0, "b": 5}
		v.startAs(0)
		v.add(before)
		c.precopy()
		v.startAs(5)
		c.finishMove()
		v.data = c.b.data()
		v.startAs(0)
		v.expectOwners("after the move and the rollback", before)
	})
}
