package image

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/layout"
)

// A layer removes a path with an entry whose name has whiteoutPrefix, and empties a folder with opaqueMarker.
const (
	whiteoutPrefix = ".wh."
	opaqueMarker   = ".wh..wh..opq"
)

// implicitFolder stands for the root, and for each folder that no layer lists. As in Docker, layers cannot change the root.
var implicitFolder = folder.Entry{Kind: folder.Dir, Mode: 0o755}

// inode is a file, a folder or a symbolic link. Hard links share an inode.
type inode struct {
	entry    *folder.Entry     // its Path is not used
	children map[string]*inode // nil unless it is a folder
}

// fileSystem is the result of applying layers.
type fileSystem struct {
	root   *inode
	inodes int // counts those that have been removed too
}

// mergeLayers applies layers from first to last, as the OCI image specification says. It returns the entries of
// layout.RootFolder and of all below it, in the order of a manifest. It does not change the layers.
func mergeLayers(layers []layer) ([]folder.Entry, error) {
	fs := new(fileSystem)
	fs.root = fs.newInode(&implicitFolder)
	for i, l := range layers {
		if err := fs.applyLayer(l); err != nil {
			return nil, fmt.Errorf("layer %d of %d: %w", i+1, len(layers), err)
		}
	}
	return appendEntries(nil, layout.RootFolder, fs.root, make(map[*inode]string)), nil
}

func (fs *fileSystem) newInode(e *folder.Entry) *inode {
	fs.inodes++
	if e.Kind == folder.Dir {
		return &inode{entry: e, children: make(map[string]*inode)}
	}
	return &inode{entry: e}
}

func isWhiteout(name string) bool { return strings.HasPrefix(path.Base(name), whiteoutPrefix) }

func (fs *fileSystem) applyLayer(l layer) error {
	// A hard link may refer to a file that a whiteout of the same layer removes.
	lowerTargets := make(map[string]*inode)
	for i := range l {
		if l[i].Kind == folder.HardLink {
			lowerTargets[l[i].Target] = fs.lookUp(l[i].Target)
		}
	}
	fs.applyWhiteouts(l)
	var earlyLinks []*folder.Entry // these come before their targets
	for i := range l {
		e := &l[i]
		var target *inode
		if e.Kind == folder.HardLink {
			target = cmp.Or(fs.lookUp(e.Target), lowerTargets[e.Target])
		}
		switch {
		case e.Path == "", isWhiteout(e.Path):
		case e.Kind == folder.HardLink && target == nil:
			earlyLinks = append(earlyLinks, e)
		default:
			if err := fs.addEntry(e, target); err != nil {
				return err
			}
		}
	}
	for _, e := range earlyLinks {
		if err := fs.addEntry(e, fs.lookUp(e.Target)); err != nil {
			return err
		}
	}
	return nil
}

// applyWhiteouts removes what a layer hides. Whiteouts apply only to lower layers, so they are applied before all other
// entries, wherever they stand.
func (fs *fileSystem) applyWhiteouts(l layer) {
	var whiteouts []string
	listed := make(map[string]bool)
	for i := range l {
		if isWhiteout(l[i].Path) {
			whiteouts = append(whiteouts, l[i].Path)
		} else {
			listed[l[i].Path] = true
		}
	}
	// A symbolic link that the layer removes or replaces must not lead a deeper whiteout to the link's former target.
	slices.SortStableFunc(whiteouts, func(a, b string) int { return cmp.Compare(strings.Count(a, "/"), strings.Count(b, "/")) })
	for _, whiteout := range whiteouts {
		dir, name := path.Split(whiteout)
		parent := fs.lookUpFolder(dir)
		switch {
		case parent == nil, fs.leadsThroughListedLink(dir, listed):
		case name == opaqueMarker:
			clear(parent.children)
		default:
			delete(parent.children, strings.TrimPrefix(name, whiteoutPrefix))
		}
	}
}

// leadsThroughListedLink reports whether dir or a folder above it is a symbolic link whose path is in listed.
func (fs *fileSystem) leadsThroughListedLink(dir string, listed map[string]bool) bool {
	if fs.walk(dir).isFolder() {
		return false
	}
	for at := path.Clean(dir); at != "."; at = path.Dir(at) {
		if listed[at] && fs.lookUp(at).linkTarget() != "" {
			return true
		}
	}
	return false
}

// addEntry puts an entry in place of whatever has its path. Only a folder that replaces a folder keeps the content. target is
// the inode that a hard link refers to.
func (fs *fileSystem) addEntry(e *folder.Entry, target *inode) error {
	dir, name := path.Split(e.Path)
	parent, err := fs.makeFolders(dir)
	switch {
	case err != nil:
		return err
	case fs.inodes > folder.MaxEntries:
		return errTooManyEntries
	case e.Kind == folder.HardLink && (target == nil || target.isFolder()):
		return fmt.Errorf("the hard link %.300q refers to %.300q, which is not a file of the image", "/"+e.Path, "/"+e.Target)
	case e.Kind == folder.HardLink:
		parent.children[name] = target
	case e.Kind == folder.Dir && parent.children[name].isFolder():
		parent.children[name].entry = e
	default:
		parent.children[name] = fs.newInode(e)
	}
	return nil
}

// makeFolders returns the folder that dir leads to. It creates missing folders, also in place of files.
func (fs *fileSystem) makeFolders(dir string) (*inode, error) {
	if found := fs.walk(dir); found.isFolder() {
		return found, nil
	}
	resolved, err := resolveLinks(dir, fs.linkTargetAt)
	if err != nil {
		return nil, err
	}
	at := fs.root
	for name := range splitPath(resolved) {
		if !at.children[name].isFolder() {
			at.children[name] = fs.newInode(&implicitFolder)
		}
		at = at.children[name]
	}
	return at, nil
}

// walk returns the inode at a clean path without following symbolic links, or nil.
func (fs *fileSystem) walk(name string) *inode {
	at := fs.root
	for next := range splitPath(name) {
		at = at.children[next]
		if at == nil {
			return nil
		}
	}
	return at
}

func (fs *fileSystem) linkTargetAt(name string) string { return fs.walk(name).linkTarget() }

// lookUpFolder returns the folder that dir leads to, or nil.
func (fs *fileSystem) lookUpFolder(dir string) *inode {
	if found := fs.walk(dir); found.isFolder() {
		return found
	}
	resolved, err := resolveLinks(dir, fs.linkTargetAt)
	if found := fs.walk(resolved); err == nil && found.isFolder() {
		return found
	}
	return nil
}

// lookUp returns the inode at a path, or nil. Like lstat(2), it follows symbolic links except for the last name.
func (fs *fileSystem) lookUp(name string) *inode {
	dir, last := path.Split(name)
	if parent := fs.lookUpFolder(dir); parent != nil {
		return parent.children[last]
	}
	return nil
}

func (n *inode) isFolder() bool { return n != nil && n.children != nil }

// linkTarget returns "" unless n is a symbolic link.
func (n *inode) linkTarget() string {
	if n == nil {
		return ""
	}
	return n.entry.Target
}

// appendEntries appends an inode and all below it. Of the paths of one inode, the first becomes the file and the others become
// hard links. firstPaths remembers those first paths.
func appendEntries(all []folder.Entry, name string, n *inode, firstPaths map[*inode]string) []folder.Entry {
	if n.entry.Kind == special || isWhiteout(name) {
		return all
	}
	if first, seen := firstPaths[n]; seen {
		return append(all, folder.Entry{Path: name, Kind: folder.HardLink, Target: first})
	}
	firstPaths[n] = name
	e := *n.entry
	e.Path = name
	all = append(all, e)
	for _, child := range slices.Sorted(maps.Keys(n.children)) {
		all = appendEntries(all, name+"/"+child, n.children[child], firstPaths)
	}
	return all
}
