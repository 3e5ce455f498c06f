package image

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/storage/folder"
)

func TestMergeLayers(t *testing.T) {
	for _, c := range []struct{ name, layers, want string }{
		{"whiteouts", "a/ a/x=1 b=2 c=3; .wh.a .wh.b .wh.none gone/.wh.x", "c=3"},
		{"whiteout spares its layer", "a=1 d/x=1; a=2 d/y=2 .wh.a .wh.d", "a=2 d/ d/y=2"},
		{"opaque marker first", "a/b/old=1 z=1; a/.wh..wh..opq a/b/new=2", "a/ a/b/ a/b/new=2 z=1"},
		{"opaque marker last", "a/b/old=1 z=1; a/b/new=2 a/.wh..wh..opq", "a/ a/b/ a/b/new=2 z=1"},
		{"opaque root", "a=1; b=2 .wh..wh..opq", "b=2"},
		{"whiteouts of dots", "a/x=1; a/.wh. a/.wh.. a/.wh...", "a/ a/x=1"},
		{"file and folder swap", "a/x=1 b=1 c=1; a=2 b/ c/x=2", "a=2 b/ c/ c/x=2"},
		{"folder keeps content", "a/x=1; a/", "a/ a/x=1"},
		{"usr-merge", "usr/bin/old=1 bin->usr/bin; bin/sh=2 bin/.wh.old", "bin->usr/bin usr/ usr/bin/ usr/bin/sh=2"},
		{"links stay inside", "d/a->/etc b->../../var; d/a/x=1 b/y=2", "b->../../var d/ d/a->/etc etc/ etc/x=1 var/ var/y=2"},
		{"dots after a link", "u/v/ l->u/v m->l/..; m/x=1", "l->u/v m->l/.. u/ u/v/ u/x=1"},
		{"opaque folder replaces link", "usr/x=1 lib->usr; lib/.wh..wh..opq lib/", "lib/ usr/ usr/x=1"},
		{"whiteout below removed link", "usr/x=1 lib->usr; lib/.wh.x .wh.lib", "usr/ usr/x=1"},
		{"file replaces link", "a=1 l->a; l=2", "a=1 l=2"},
		{"odd names", "./ ./a=1 /b=2 ../../c=3 d/../e=4 f//g=5", "a=1 b=2 c=3 e=4 f/ f/g=5"},
		{"hard link sorts first", "z=1 a=>./z", "a=1 z=>a"},
		{"hard link before its target", "b=>a a=1", "a=1 b=>a"},
		{"hard link target replaced", "a=1 b=>a c=>b; a=2", "a=2 b=1 c=>b"},
		{"hard link target removed", "a=1 b=>a; .wh.a", "b=1"},
		{"hard link as rename", "a=1; b=>a .wh.a", "b=1"},
		{"hard link into aufs folder", ".wh..wh.plnk/ .wh..wh.plnk/7=1 a=>.wh..wh.plnk/7", "a=1"},
		{"pipes", "a=1 k=1; a| b=>a", "k=1"},
		{"link loop", "a->b b->a; a/x=1", `layer 2 of 2: the path "/a" leads through a loop of symbolic links`},
		{"hard link to folder", "d/ a=>d", `layer 1 of 1: the hard link "/a" refers to "/d", which is not a file of the image`},
		{"hard link to nothing", "a=>b", `layer 1 of 1: the hard link "/a" refers to "/b", which is not a file of the image`},
	} {
		var layers [][]member
		for words := range strings.SplitSeq(c.layers, ";") {
			layers = append(layers, parseMembers(words))
		}
		r := newTestReader(t)
		img, err := mergeMembers(t, r, layers...)
		got := fmt.Sprint(err)
		if err == nil {
			got = describeRoot(t, r, img)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOwnersModesAndAttributes(t *testing.T) {
	capability := "\x01\x00\x00\x02\x00\x20" + strings.Repeat("\x00", 14)
	members := parseMembers("ping=1 far=2 l->ping")
	members[0].Uid, members[0].Gid, members[0].Mode = 65535, 5, 0o104755
	members[0].PAXRecords = map[string]string{"SCHILY.xattr.security.capability": capability, "SCHILY.xattr.user.note": "x"}
	members[1].Uid, members[1].Gid, members[1].Mode = 1<<20, 7, 0o6755
	img, err := mergeMembers(t, newTestReader(t), members)
	check(t, err)
	_, ping := Find(img.Manifest, "/l", nil)
	if ping.UID != 65535 || ping.GID != 5 || ping.Mode != 0o4755 || len(ping.Xattrs) != 1 || string(ping.Xattrs[0].Value) != capability {
		t.Errorf("ping is %+v", ping)
	}
	_, far := Find(img.Manifest, "/far", nil)
	if far.UID != 0 || far.GID != 7 || far.Mode != 0o2755 || len(img.Warnings) != 1 || !strings.Contains(img.Warnings[0], `"/far"`) {
		t.Errorf("far is %+v, with the warnings %q", far, img.Warnings)
	}
}

func TestLimitsApplyBeforeContentIsRead(t *testing.T) {
	r := newTestReader(t)
	var onlyHeader bytes.Buffer
	check(t, tar.NewWriter(&onlyHeader).WriteHeader(&tar.Header{Name: "huge", Size: folder.MaxShippedBytes + 1}))
	_, err := r.readLayer(t.Context(), &onlyHeader, digestOf(t, nil), new(usedLimits))
	expectError(t, err, "its layers have more than 16")
	_, err = r.readLayer(t.Context(), bytes.NewReader(writeTar(t, parseMembers("a b"))), digestOf(t, nil), &usedLimits{entries: folder.MaxEntries - 1})
	expectError(t, err, "files and folders")
	_, err = mergeMembers(t, r, parseMembers(strings.Repeat("d/", folder.MaxDepth)))
	expectError(t, err, "255 levels")
	_, err = r.readLayer(t.Context(), bytes.NewReader(writeTar(t, parseMembers("not/listed/a"))), digestOf(t, nil), &usedLimits{inodes: folder.MaxEntries - 2})
	expectError(t, err, "files and folders")
	_, err = mergeMembers(t, r, parseMembers(strings.Repeat("n", 256)))
	expectError(t, err, "a name of more than 255 bytes")
	_, err = mergeMembers(t, r, parseMembers("link->"+strings.Repeat("n", 4096)))
	expectError(t, err, "has more than 4095 bytes")
}

// diskImage applies layers to a real folder, so that the kernel resolves links and keeps track of inodes.
type diskImage struct {
	t      *testing.T
	root   *os.Root
	random *rand.Rand
}

func (d diskImage) randomPath() string {
	var names []string
	for range 1 + d.random.IntN(3) {
		names = append(names, string(rune('a'+d.random.IntN(3))))
	}
	return path.Join(names...)
}

// applyRandomWhiteout removes something from the disk, and returns the whiteout for that, if any.
func (d diskImage) applyRandomWhiteout() string {
	name := d.randomPath()
	if d.random.IntN(2) == 0 {
		if _, err := d.root.Lstat(name); err != nil || d.root.RemoveAll(name) != nil {
			return ""
		}
		return path.Join(path.Dir(name), whiteoutPrefix+path.Base(name))
	}
	dir, err := d.root.OpenRoot(name)
	if err != nil {
		return ""
	}
	defer dir.Close()
	for _, child := range []string{"a", "b", "c"} {
		check(d.t, dir.RemoveAll(child))
	}
	return name + "/" + opaqueMarker
}

// applyRandomEntry adds something to the disk, and returns the entry for that, if any. It does not replace a link that the
// layer's whiteout leads through, because that would change the meaning of the whiteout.
func (d diskImage) applyRandomEntry(whiteout string) string {
	name, target := d.randomPath(), d.randomPath()
	old, _ := d.root.Lstat(name)
	if old != nil && !old.IsDir() && strings.HasPrefix(whiteout, name+"/") {
		return ""
	}
	if _, err := d.root.Lstat(path.Dir(name)); err != nil && d.root.MkdirAll(path.Dir(name), 0o755) != nil {
		return ""
	}
	parent, err := d.root.OpenRoot(path.Dir(name))
	if err != nil {
		return ""
	}
	defer parent.Close()
	var word string
	switch linked, _ := d.root.Lstat(target); d.random.IntN(4) {
	case 0:
		if old != nil && old.IsDir() {
			return name + "/"
		}
		word, err = name+"/", parent.Mkdir("new", 0o755)
	case 1:
		word, err = name+"->"+target, parent.Symlink(target, "new")
	case 2:
		if linked != nil && !linked.IsDir() {
			word, err = name+"=>"+target, d.root.Link(target, path.Dir(name)+"/new")
			break
		}
		fallthrough
	default:
		content := fmt.Sprint(d.random.IntN(1000))
		word, err = name+"="+content, parent.WriteFile("new", []byte(content), 0o644)
	}
	check(d.t, err)
	check(d.t, parent.RemoveAll(path.Base(name)))
	check(d.t, parent.Rename("new", path.Base(name)))
	return word
}

// describe is like describeRoot.
func (d diskImage) describe() string {
	var words, names []string
	var infos []fs.FileInfo
	check(d.t, filepath.Walk(d.root.Name(), func(full string, info fs.FileInfo, err error) error {
		name, below := strings.CutPrefix(full, d.root.Name()+"/")
		if err != nil || !below {
			return err
		}
		switch first := slices.IndexFunc(infos, func(other fs.FileInfo) bool { return os.SameFile(info, other) }); {
		case first >= 0:
			words = append(words, name+"=>"+names[first])
		case info.IsDir():
			words = append(words, name+"/")
		case info.Mode().IsRegular():
			content, err := d.root.ReadFile(name)
			check(d.t, err)
			words = append(words, name+"="+string(content))
		default:
			target, err := d.root.Readlink(name)
			check(d.t, err)
			words = append(words, name+"->"+target)
		}
		names, infos = append(names, name), append(infos, info)
		return nil
	}))
	return strings.Join(words, " ")
}

func TestMergeEqualsApplyingLayersToDisk(t *testing.T) {
	r := newTestReader(t)
	for seed := range uint64(150) {
		root, err := os.OpenRoot(t.TempDir())
		check(t, err)
		d := diskImage{t, root, rand.New(rand.NewPCG(seed, 0))}
		var layers [][]member
		var texts []string
		for range 6 {
			whiteout := d.applyRandomWhiteout()
			var words []string
			for range 5 {
				words = append(words, d.applyRandomEntry(whiteout))
			}
			text := strings.Join(slices.Insert(words, d.random.IntN(len(words)+1), whiteout), " ")
			layers, texts = append(layers, parseMembers(text)), append(texts, text)
		}
		img, err := mergeMembers(t, r, layers...)
		if err != nil {
			t.Fatalf("seed %d: %q: %v", seed, texts, err)
		}
		if got, want := describeRoot(t, r, img), d.describe(); got != want {
			t.Fatalf("seed %d: the layers %q\nmerge to %s\nbut give %s", seed, texts, got, want)
		}
		check(t, root.Close())
	}
}
