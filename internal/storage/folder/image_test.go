package folder

import (
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/layout"
)

// The capability cap_net_raw=ep, as an image states it and as it must be on disk.
const (
	netRawInImage = "\x01\x00\x00\x02\x00\x20\x00\x00" + "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	netRawOnDisk  = "\x01\x00\x00\x03\x00\x20\x00\x00" + "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" + "\x00\x00\x00\x70"
)

// testImage is an image with the owners that it states.
type testImage struct {
	nodes nodes
	// hardLinks has the target of each hard link.
	hardLinks map[string]string
}

// imageOf returns an image that has these entries below its root folder.
func imageOf(inside nodes) testImage {
	top := node{mode: fs.ModeDir | layout.FolderMode, modTime: someTime}
	all := nodes{".": top, layout.ConfigFile: fileNode("{}"), layout.RootFolder: dirNode()}
	for p, n := range inside {
		all[path.Join(layout.RootFolder, p)] = n
	}
	return testImage{nodes: all, hardLinks: map[string]string{}}
}

func randomImage(random *rand.Rand, count int) testImage {
	inside, targets := randomNodes(random, count), []string{"/", "/etc/passwd", "../../../..", "missing"}
	inside["link"], inside["ping"] = linkNode(""), fileNode("a program")
	specialBits := []fs.FileMode{0, fs.ModeSetuid, fs.ModeSetgid, fs.ModeSticky, fs.ModeSetuid | fs.ModeSetgid}
	hardLinks := map[string]string{}
	for _, p := range inside.sortedPaths() {
		n := inside[p]
		n.uid, n.gid, n.modTime = random.IntN(2)*(layout.IDCount-1), random.IntN(layout.IDCount), someTime+random.Int64N(1e15)
		if n.mode.Type() == fs.ModeSymlink {
			n.data = targets[random.IntN(len(targets))]
		} else {
			n.mode = n.mode.Type() | fs.FileMode(random.IntN(0o1000)) | specialBits[random.IntN(len(specialBits))]
		}
		if p == "ping" || n.mode.IsRegular() && random.IntN(4) == 0 {
			n.capability = netRawInImage
		}
		if p == "link" || !n.mode.IsDir() && random.IntN(3) == 0 {
			hardLinks[layout.RootFolder+"/\xff\xff"+strings.Repeat("h", len(hardLinks))] = path.Join(layout.RootFolder, p)
		}
		inside[p] = n
	}
	return testImage{nodes: imageOf(inside).nodes, hardLinks: hardLinks}
}

// changeSomeFiles returns another version of the image.
func (image testImage) changeSomeFiles(random *rand.Rand) testImage {
	image.nodes = maps.Clone(image.nodes)
	for _, p := range image.nodes.sortedPaths() {
		if n := image.nodes[p]; n.mode.IsRegular() && random.IntN(3) == 0 {
			n.data += "changed"
			image.nodes[p] = n
		}
	}
	return image
}

func (image testImage) manifest() *Manifest {
	m := &Manifest{}
	for p, n := range image.nodes {
		e := fileEntry(p, "")
		switch n.mode.Type() {
		case fs.ModeDir:
			e.Kind = Dir
		case fs.ModeSymlink:
			e.Kind, e.Target = Symlink, n.data
		default:
			e.Size = int64(len(n.data))
			for block := range slices.Chunk([]byte(n.data), BlockSize) {
				e.Blocks = append(e.Blocks, HashBlock(block))
			}
		}
		e.Mode, e.UID, e.GID, e.ModTime = uint32(n.mode.Perm()), uint32(n.uid), uint32(n.gid), n.modTime
		for flag, bit := range map[fs.FileMode]uint32{fs.ModeSetuid: 0o4000, fs.ModeSetgid: 0o2000, fs.ModeSticky: 0o1000} {
			if n.mode&flag != 0 {
				e.Mode |= bit
			}
		}
		if n.capability != "" {
			e.Xattrs = []Xattr{{CapabilityXattr, []byte(n.capability)}}
		}
		m.Entries = append(m.Entries, e)
	}
	for p, target := range image.hardLinks {
		m.Entries = append(m.Entries, Entry{Path: p, Kind: HardLink, Target: target})
	}
	m.Sort()
	return m
}

// nodesOnDisk returns what a Writer must make of the image.
func (image testImage) nodesOnDisk(setsOwners bool) nodes {
	all := nodes{}
	for p, n := range image.nodes {
		switch {
		case setsOwners:
			n.uid, n.gid = n.uid+layout.FirstID, n.gid+layout.FirstID
			n.capability = strings.Replace(n.capability, netRawInImage, netRawOnDisk, 1)
		case n.mode.IsDir():
			n = node{mode: fs.ModeDir | 0o500, modTime: n.modTime}
		case n.mode.IsRegular():
			n = node{mode: 0o400, data: n.data, modTime: n.modTime}
		default:
			n = linkNode(n.data)
		}
		all[p] = n
	}
	for p, target := range image.hardLinks {
		all[p] = all[target]
	}
	return all
}

func (image testImage) openReader(t *testing.T, dir string) *Reader {
	r, err := NewReader(dir, image.manifest())
	check(t, err)
	t.Cleanup(func() { r.Close() })
	return r
}

func (image testImage) openSource(t *testing.T) sourceFolder {
	dir := tempDir(t)
	image.nodesOnDisk(false).writeTo(t, dir)
	return sourceFolder{image.openReader(t, dir), dir, image.manifest()}
}

// write lets a Writer build the image, checks the result, and returns its folder.
func (image testImage) write(t *testing.T, options imageOptions) string {
	t.Helper()
	to := newDestination(t, tempDir(t))
	to.imageOptions = options
	to.completeFrom(t, image.openSource(t), unsyncedDisk{})
	wantFolder(t, to.final, image.nodesOnDisk(options.setsOwners))
	return to.final
}

func needOwners(t *testing.T) {
	need.Root(t)
	can, err := CanSetOwners(t.TempDir())
	check(t, err)
	if !can {
		t.Skip("needs a root that can give files to the users of containers")
	}
}

func withAndWithoutOwners(t *testing.T, test func(t *testing.T, setsOwners bool)) {
	t.Run("without owners", func(t *testing.T) { test(t, false) })
	t.Run("with owners", func(t *testing.T) {
		needOwners(t)
		test(t, true)
	})
}

func wantSameFile(t *testing.T, a, b string, want bool) {
	t.Helper()
	infoA, err := os.Lstat(a)
	check(t, err)
	infoB, err := os.Lstat(b)
	check(t, err)
	if got := os.SameFile(infoA, infoB); got != want {
		t.Errorf("%q and %q are the same file: %v, want %v", a, b, got, want)
	}
}

func TestCheckImage(t *testing.T) {
	for text, change := range map[string]func(testImage){
		"must belong to root":         func(image testImage) { image.nodes["."] = node{mode: image.nodes["."].mode, uid: 1} },
		`the file "config.json"`:      func(image testImage) { image.nodes[layout.ConfigFile] = linkNode("/etc/shadow") },
		`the folder "rootfs"`:         func(image testImage) { image.nodes[layout.RootFolder] = linkNode("/") },
		`"rootfs2": an image may`:     func(image testImage) { image.nodes["rootfs2"] = dirNode() },
		"the owner is 0:65536":        func(image testImage) { image.nodes["rootfs/a"] = node{gid: layout.IDCount} },
		"capability is malformed":     func(image testImage) { image.nodes["rootfs/a"] = node{capability: netRawInImage + "x"} },
		"must refer to a file of the": func(image testImage) { image.hardLinks["rootfs/a"] = layout.ConfigFile },
		"the settings of the image": func(image testImage) {
			image.nodes[layout.ConfigFile] = fileNode(strings.Repeat(" ", MaxImageConfigBytes+1))
		},
	} {
		image := imageOf(nil)
		change(image)
		wantError(t, image.manifest().CheckStorable(), text)
	}
	m := imageOf(nil).manifest()
	check(t, m.CheckImage())
	wantError(t, m.CheckShipped(), "the mode is 0500")
	m.Entries[2].Xattrs = []Xattr{{Name: "trusted.overlay.redirect"}}
	wantError(t, m.CheckImage(), `"trusted.overlay.redirect"`)
}

func TestImageIsWrittenAndReadWithoutRoot(t *testing.T) {
	dir := dropFileAccess(t)
	if can, err := CanSetOwners(dir); can || err != nil {
		t.Errorf("CanSetOwners returned %v, %v", can, err)
	}
	image := imageOf(nodes{"closed": {mode: fs.ModeDir, uid: 5}, "closed/su": {mode: fs.ModeSetuid | 0o111, data: "su"}})
	image.nodesOnDisk(false).writeTo(t, dir+"/source")
	to := newDestination(t, dir)
	to.completeFrom(t, sourceFolder{Reader: image.openReader(t, dir+"/source"), manifest: image.manifest()}, realDisk{})
	wantFolder(t, to.final, image.nodesOnDisk(false))
}

func TestUnchangedFilesAreLinked(t *testing.T) {
	withAndWithoutOwners(t, func(t *testing.T, setsOwners bool) {
		program := func(data string) node { return node{mode: fs.ModeSetuid | 0o755, data: data, modTime: someTime} }
		before := nodes{"etc": dirNode()}
		for _, name := range []string{"same", "etc/crontab", "content", "mode", "owner", "time", "capability", "damaged", "chmod", "replaced"} {
			before[name] = program(name)
		}
		after := maps.Clone(before)
		after["content"], after["copy"] = program("new"), program("same")
		after["mode"] = node{mode: 0o755, data: "mode", modTime: someTime}
		after["owner"] = node{mode: before["owner"].mode, data: "owner", modTime: someTime, gid: 1}
		after["time"] = node{mode: before["time"].mode, data: "time", modTime: someTime + 1}
		after["capability"] = node{mode: before["same"].mode, data: "capability", modTime: someTime, capability: netRawInImage}

		options := imageOptions{setsOwners: setsOwners}
		old := imageOf(before).write(t, options)
		damaged := readNode(t, old+"/rootfs/damaged")
		damaged.data = "DAMAGED"
		check(t, os.Chmod(old+"/rootfs", 0o700))
		check(t, os.Remove(old+"/rootfs/damaged"))
		nodes{"damaged": damaged}.writeTo(t, old+"/rootfs")
		check(t, os.Chmod(old+"/rootfs/chmod", 0o666))
		check(t, os.Rename(old+"/rootfs/replaced", old+"/rootfs/moved"))
		check(t, os.Symlink("moved", old+"/rootfs/replaced"))

		options.earlier = imageOf(before).openReader(t, old)
		fresh := imageOf(after).write(t, options)
		for name := range before {
			wantSameFile(t, old+"/rootfs/"+name, fresh+"/rootfs/"+name, name == "same")
		}
	})
}

// linklessDisk refuses hard links to other folders.
type linklessDisk struct{ unsyncedDisk }

func (linklessDisk) link(_, _ int, _ string) error { return syscall.EMLINK }

func TestResumedWriterNeverChangesALinkedFile(t *testing.T) {
	withAndWithoutOwners(t, func(t *testing.T, setsOwners bool) {
		image := imageOf(nodes{"ping": {mode: fs.ModeSetuid | 0o755, data: "ping", capability: netRawInImage}})
		old := image.write(t, imageOptions{setsOwners: setsOwners})
		to := newDestination(t, tempDir(t))
		to.imageOptions = imageOptions{setsOwners: setsOwners, earlier: image.openReader(t, old)}
		w := to.openWriter(t, image.manifest(), unsyncedDisk{})
		wantMissing(t, w, 0, 0)
		check(t, w.Close())

		other := imageOf(nodes{"ping": fileNode("other")})
		to.completeFrom(t, other.openSource(t), linklessDisk{})
		wantFolder(t, to.final, other.nodesOnDisk(setsOwners))
		wantFolder(t, old, image.nodesOnDisk(setsOwners))
	})
}

func TestRootDoesNotResumeTheImageOfAnotherUser(t *testing.T) {
	needOwners(t)
	image, to := imageOf(nil), newDestination(t, tempDir(t))
	image.nodesOnDisk(false).writeTo(t, to.partial)
	check(t, os.Chown(to.partial, 1000, 1000))
	to.setsOwners = true
	wantMissing(t, to.openWriter(t, image.manifest(), unsyncedDisk{}), 1, 2)
}
