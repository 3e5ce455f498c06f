package folder

import (
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/wire/layout"
)

// modelDisk performs a Writer's operations on real files, and tracks which of them a power cut could undo. Syncing a
// file saves its content, mode and time. Syncing a folder also saves its names and links, but not its files. Anything
// else may or may not survive, in any order.
type modelDisk struct {
	t    *testing.T
	want nodes
	destination
	// notRoot makes the disk refuse to move a read-only folder to another parent.
	notRoot bool
	// names are the names that the folder may have after a power cut. The last is its current name.
	names []string
	// saved has the entries that were synced, and listed has the paths that were in their parent when it was synced.
	saved  nodes
	listed map[string]bool
	// interrupt, if set, is called before each operation.
	interrupt func()
}

func newModelDisk(t *testing.T, dir string, want nodes, notRoot bool) *modelDisk {
	to := newDestination(t, dir)
	return &modelDisk{t: t, want: want, destination: to, notRoot: notRoot, names: []string{to.partial}, saved: nodes{}, listed: map[string]bool{}}
}

func (d *modelDisk) currentName() string { return d.names[len(d.names)-1] }

// afterPowerCut returns what is left of the folder. The function survives decides about each change that was not synced.
func (d *modelDisk) afterPowerCut(survives func() bool) nodes {
	current, left := readNodes(d.t, d.currentName()), nodes{}
	for _, p := range current.sortedPaths() {
		_, hasParent := left[path.Dir(p)]
		if p != "." && (!hasParent || !d.listed[p] && !survives()) {
			continue
		}
		n := current[p]
		saved, wasSaved := d.saved[p]
		switch {
		case n == saved || n.mode.Type() == fs.ModeSymlink || survives():
		case wasSaved:
			n = saved
		case n.mode.IsDir():
			n = node{mode: fs.ModeDir | workDirMode}
		default:
			n = node{mode: workFileMode, data: losePages(n.data, survives)}
		}
		left[p] = n
	}
	return left
}

// losePages replaces parts of a file with other bytes, and may lose its end.
func losePages(data string, survives func() bool) string {
	var left []byte
	for part := range slices.Chunk([]byte(data), BlockSize/2) {
		if !survives() {
			part = slices.Repeat([]byte{0xee}, len(part))
		}
		left = append(left, part...)
	}
	if !survives() {
		left = left[:len(left)/3]
	}
	return string(left)
}

// checkPromise checks the worst case: the rename has reached the disk, and nothing else that was not synced has.
func (d *modelDisk) checkPromise() {
	if !slices.Contains(d.names, d.final) {
		return
	}
	if difference := d.afterPowerCut(func() bool { return false }).differenceTo(d.want); difference != "" {
		d.t.Fatalf("P22: a power cut can leave a wrong folder at the final name: %s", difference)
	}
}

func (d *modelDisk) beforeOperation() {
	d.checkPromise()
	if top := d.want["."].mode; top.Perm() == layout.FolderMode && readNode(d.t, d.currentName()).mode&0o077 != 0 {
		d.t.Fatal("other users can enter the image")
	}
	if d.interrupt != nil {
		d.interrupt()
	}
}

func (d *modelDisk) writeAt(f *os.File, data []byte, offset int64) error {
	d.beforeOperation()
	return realDisk{}.writeAt(f, data, offset)
}

func (d *modelDisk) link(from, to int, name string) error {
	d.beforeOperation()
	return realDisk{}.link(from, to, name)
}

// saveOtherNames records that syncing a file has saved it under all its names.
func (d *modelDisk) saveOtherNames(f *os.File, n node) {
	synced, err := f.Stat()
	check(d.t, err)
	if statOf(synced).Nlink == 1 {
		return
	}
	for p := range d.want {
		if info, err := os.Lstat(filepath.Join(d.currentName(), p)); err == nil && os.SameFile(info, synced) {
			d.saved[p] = n
		}
	}
}

func (d *modelDisk) syncFile(f *os.File) error {
	d.beforeOperation()
	name, err := os.Readlink(fmt.Sprint("/proc/self/fd/", f.Fd()))
	check(d.t, err)
	if name == filepath.Dir(d.currentName()) {
		d.names = []string{d.currentName()}
		return nil
	}
	p, err := filepath.Rel(d.currentName(), name)
	check(d.t, err)
	d.saved[p] = readNode(d.t, name)
	d.saveOtherNames(f, d.saved[p])
	if d.saved[p].mode.IsDir() {
		children, err := os.ReadDir(name)
		check(d.t, err)
		for _, child := range children {
			d.listed[path.Join(p, child.Name())] = true
		}
	}
	return nil
}

// syncWrittenFiles saves nothing in the model, which does not tell the content of a file from its mode.
func (d *modelDisk) syncWrittenFiles(*linux.WriteWatch) error { return nil }

func (d *modelDisk) syncFileSystem(*linux.WriteWatch) error {
	d.beforeOperation()
	d.names, d.saved = []string{d.currentName()}, readNodes(d.t, d.currentName())
	for p := range d.saved {
		d.listed[p] = true
	}
	return nil
}

func (d *modelDisk) renameFolder(from, to string) error {
	d.beforeOperation()
	if d.notRoot && filepath.Dir(from) != filepath.Dir(to) && readNode(d.t, from).mode&0o200 == 0 {
		return syscall.EACCES
	}
	if err := os.Rename(from, to); err != nil {
		return err
	}
	d.names = append(d.names, to)
	d.checkPromise()
	return nil
}

func (d *modelDisk) completeAndCheck(source sourceFolder) {
	d.completeFrom(d.t, source, d)
	if !slices.Equal(d.names, []string{d.final}) {
		d.t.Fatalf("P22: Finish has returned, but a power cut can leave the folder at any of %q", d.names)
	}
	d.checkPromise()
	wantFolder(d.t, d.final, d.want)
}

// resumeCopy builds what a power cut or a kill would leave at this moment, and lets a new Writer complete that.
func (d *modelDisk) resumeCopy(random *rand.Rand, source sourceFolder, scratch string) {
	name, left := d.names[random.IntN(len(d.names))], d.afterPowerCut(func() bool { return random.IntN(2) == 0 })
	killed := random.IntN(3) == 0
	if killed {
		name, left = d.currentName(), readNodes(d.t, d.currentName())
	}
	if name == d.final {
		if difference := left.differenceTo(d.want); difference != "" {
			d.t.Fatalf("P22: the folder at the final name is wrong: %s", difference)
		}
		return
	}
	check(d.t, os.Mkdir(scratch, 0o700))
	next := newModelDisk(d.t, scratch, d.want, d.notRoot)
	next.imageOptions = d.imageOptions
	if killed {
		// The next Writer can read all that was written, but none of it has been saved by the kill.
		next.saved, next.listed = maps.Clone(d.saved), maps.Clone(d.listed)
	}
	if strings.HasSuffix(name, DetourSuffix) {
		left.writeTo(d.t, next.final+DetourSuffix)
	} else {
		left.writeTo(d.t, next.partial)
	}
	next.completeAndCheck(source)
	check(d.t, RemoveAll(scratch))
}

// TestPowerCutNeverLeavesAWrongFolder is the checker of P22.
func TestPowerCutNeverLeavesAWrongFolder(t *testing.T) {
	cuts := reach.NewCounter(t, "power cuts")
	random := seed.Rand(t)
	for round := range need.Size(8, 80) {
		// The last two of eight rounds are large enough for syncfs. They are resumed at only some of their steps.
		count, resumeEvery := 3+random.IntN(8), 1
		if round%8 >= 6 {
			count, resumeEvery = maxSeparateSyncs+1, 20
		}
		want, dir := randomNodes(random, count), tempDir(t)
		source := newSource(t, want)
		d := newModelDisk(t, dir, want, round%2 == 1)
		d.interrupt = func() {
			if random.IntN(resumeEvery) == 0 {
				cuts.Add(1)
				d.resumeCopy(random, source, dir+"/resumed")
			}
		}
		d.completeAndCheck(source)
	}
}

// TestPowerCutNeverLeavesAWrongImage is the checker of P22 for images. Some of them link to an earlier image.
func TestPowerCutNeverLeavesAWrongImage(t *testing.T) {
	withAndWithoutOwners(t, func(t *testing.T, setsOwners bool) {
		cuts := reach.NewCounter(t, "power cuts")
		random := seed.Rand(t)
		for round := range need.Size(3, 42) {
			count, resumeEvery := 3+random.IntN(5), 1
			if round%3 == 2 {
				count, resumeEvery = maxSeparateSyncs+1, 40
			}
			image, dir := randomImage(random, count), tempDir(t)
			source := image.openSource(t)
			d := newModelDisk(t, dir, image.nodesOnDisk(setsOwners), !setsOwners)
			d.setsOwners = setsOwners
			earlier := image.changeSomeFiles(random)
			earlierDir := earlier.write(t, imageOptions{setsOwners: setsOwners})
			if round%2 == 1 {
				d.earlier = earlier.openReader(t, earlierDir)
			}
			d.interrupt = func() {
				if random.IntN(resumeEvery) == 0 {
					cuts.Add(1)
					d.resumeCopy(random, source, dir+"/resumed")
				}
			}
			d.completeAndCheck(source)
			for name, target := range image.hardLinks {
				wantSameFile(t, d.final+"/"+name, d.final+"/"+target, true)
			}
			wantFolder(t, earlierDir, earlier.nodesOnDisk(setsOwners))
		}
	})
}
