package folder

import (
	"errors"
	"fmt"
	"path"
	"strings"
)

// MaxShippedBytes limits the total size of the files in a shipped folder.
const MaxShippedBytes = 16 << 30

// The only modes in a shipped folder.
const (
	ModeReadOnly   = 0o444 // files that are not executable
	ModeExecutable = 0o555 // executable files, and folders
	ModeSymlink    = 0o777
)

// maxLinkDepth is how many symbolic links Linux follows in one path.
const maxLinkDepth = 40

var (
	errShippedTooLarge = fmt.Errorf("%w: its files have more than %d GiB", ErrTooLarge, MaxShippedBytes>>30)
	errLinkLeadsOut    = errors.New("leads out of the folder: replace it with a copy, or use a relative link within the folder, or list it in .selfwareignore")
	errPythonLeadsOut  = errors.New("leads out of the folder: create the virtual environment with `python3 -m venv --copies`, or install the packages with `pip install --target`")
	errLinkLoop        = errors.New("leads through a loop or through too many other links")
)

// CheckShipped checks that a manifest is valid and may be used for `files`: it has no owners, extended attributes
// or hard links, only the modes for shipped folders, at most MaxShippedBytes, and no link out of the folder.
func (m *Manifest) CheckShipped() error {
	if err := m.Validate(); err != nil {
		return err
	}
	if m.Size() > MaxShippedBytes {
		return errShippedTooLarge
	}
	hasLinks := false
	for i := range m.Entries {
		e := &m.Entries[i]
		switch {
		case e.Kind == HardLink:
			return fmt.Errorf("%q: shipped files cannot be hard links", e.Path)
		case e.Kind.IsSpecial():
			return fmt.Errorf("%q: shipped files cannot be pipes or devices", e.Path)
		case e.UID != 0 || e.GID != 0 || len(e.Xattrs) > 0:
			return fmt.Errorf("%q: shipped files cannot have an owner or extended attributes", e.Path)
		case e.Mode != shippedMode(e.Kind, e.Mode):
			return fmt.Errorf("%q: the mode is %#o, but must be %#o", e.Path, e.Mode, shippedMode(e.Kind, e.Mode))
		}
		hasLinks = hasLinks || e.Kind == Symlink
	}
	if !hasLinks {
		return nil
	}
	return checkLinks(m)
}

// shippedMode returns the mode that an entry gets in a shipped folder.
func shippedMode(kind Kind, mode uint32) uint32 {
	switch {
	case kind == Symlink:
		return ModeSymlink
	case kind == Dir || mode&0o111 != 0:
		return ModeExecutable
	}
	return ModeReadOnly
}

// linkResolver follows symbolic links within a manifest as the kernel would. It resolves each link only once, so
// its work is proportional to the size of the manifest.
type linkResolver struct {
	entries  []Entry
	parents  []int
	children map[childName]int
	resolved map[int]location
}

type childName struct {
	parent int
	name   string
}

// location is where a path leads: to an entry, and from there down through names that do not exist.
type location struct {
	entry, missingNames int
}

func checkLinks(m *Manifest) error {
	r := linkResolver{
		entries:  m.Entries,
		parents:  make([]int, len(m.Entries)),
		children: make(map[childName]int),
		resolved: make(map[int]location),
	}
	ancestors := []int{0}
	for i := 1; i < len(m.Entries); i++ {
		e := &m.Entries[i]
		depth := strings.Count(e.Path, "/")
		r.parents[i] = ancestors[depth]
		ancestors = append(ancestors[:depth+1], i)
		// A path that continues below a file is treated like a path through a missing name.
		if e.Kind != File {
			r.children[childName{r.parents[i], path.Base(e.Path)}] = i
		}
	}
	for i := range m.Entries {
		e := &m.Entries[i]
		if e.Kind != Symlink {
			continue
		}
		_, err := r.resolveLink(i, 1)
		if isPython, _ := path.Match("python*", path.Base(e.Path)); isPython && err == errLinkLeadsOut {
			err = errPythonLeadsOut
		}
		if err != nil {
			return fmt.Errorf("the link %q to %q %w", e.Path, e.Target, err)
		}
	}
	return nil
}

func (r *linkResolver) resolveLink(link, depth int) (location, error) {
	if at, ok := r.resolved[link]; ok {
		return at, nil
	}
	target := r.entries[link].Target
	if path.IsAbs(target) {
		return location{}, errLinkLeadsOut
	}
	if depth > maxLinkDepth {
		return location{}, errLinkLoop
	}
	at := location{entry: r.parents[link]}
	for name := range strings.SplitSeq(target, "/") {
		var err error
		if at, err = r.followName(at, name, depth); err != nil {
			return location{}, err
		}
	}
	r.resolved[link] = at
	return at, nil
}

func (r *linkResolver) followName(at location, name string, depth int) (location, error) {
	switch {
	case name == "" || name == ".":
		return at, nil
	case name == ".." && at.missingNames > 0:
		return location{at.entry, at.missingNames - 1}, nil
	case name == ".." && at.entry == 0:
		return location{}, errLinkLeadsOut
	case name == "..":
		return location{entry: r.parents[at.entry]}, nil
	}
	child, found := r.children[childName{at.entry, name}]
	switch {
	case !found || at.missingNames > 0:
		return location{at.entry, at.missingNames + 1}, nil
	case r.entries[child].Kind == Symlink:
		return r.resolveLink(child, depth+1)
	}
	return location{entry: child}, nil
}
