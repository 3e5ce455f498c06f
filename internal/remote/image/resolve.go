package image

import (
	"fmt"
	"iter"
	"path"
	"strings"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/layout"
)

const (
	// maxLinks is how many symbolic links Linux follows in one path.
	maxLinks = 40
	// maxPathLen is the limit of Linux, less the folder in which the root is stored.
	maxPathLen = 4095 - len(layout.RootFolder+"/")
)

// checkPathLength checks a path that is relative to the root against the limits of a manifest.
func checkPathLength(name string) error {
	if len(name) > maxPathLen || strings.Count(name, "/")+1 >= folder.MaxDepth {
		return limitError(fmt.Sprintf("the path %.100q has more than %d bytes or %d levels", "/"+name, maxPathLen, folder.MaxDepth-1))
	}
	return nil
}

// splitPath returns the names in a path.
func splitPath(name string) iter.Seq[string] {
	return strings.FieldsFuncSeq(name, func(r rune) bool { return r == '/' })
}

// resolveLinks follows the symbolic links in a path as a process inside the image would, so no link leads out of the image.
// Names that do not exist count as folders. The result, and the argument of linkTarget, are relative to the root, which is "".
// linkTarget returns "" for a path that is not a symbolic link.
func resolveLinks(name string, linkTarget func(name string) string) (string, error) {
	resolved, links := "", 0
	for rest := name; rest != ""; {
		var next string
		next, rest, _ = strings.Cut(rest, "/")
		next = path.Join("/", resolved, next)[1:]
		if err := checkPathLength(next); err != nil {
			return "", err
		}
		target := linkTarget(next)
		if target == "" {
			resolved = next
			continue
		}
		links++
		if links > maxLinks {
			return "", fmt.Errorf("the path %.300q leads through a loop of symbolic links", path.Join("/", name))
		}
		if path.IsAbs(target) {
			resolved = ""
		}
		rest = target + "/" + rest
	}
	return resolved, nil
}

// Find follows an absolute path inside the image that a manifest describes. It returns the path without symbolic links, and
// the file or folder there, or nil if there is none. visit, which may be nil, is called with each path on the way.
func Find(m *folder.Manifest, name string, visit func(name string)) (resolved string, e *folder.Entry) {
	resolved, err := resolveLinks(name, func(name string) string {
		if visit != nil {
			visit("/" + name)
		}
		if e := entryAt(m, name); e != nil && e.Kind == folder.Symlink {
			return e.Target
		}
		return ""
	})
	if err != nil {
		return name, nil
	}
	return "/" + resolved, entryAt(m, resolved)
}

// entryAt returns the entry at a path that is relative to the root, or nil. For a hard link it returns the link's target.
func entryAt(m *folder.Manifest, name string) *folder.Entry {
	i, found := m.Find(path.Join(layout.RootFolder, name))
	if found && m.Entries[i].Kind == folder.HardLink {
		i, found = m.Find(m.Entries[i].Target)
	}
	if !found {
		return nil
	}
	return &m.Entries[i]
}
