package composedata

import (
	"io/fs"
	"path/filepath"

	"github.com/selfware/selfware/internal/remote/gitindex"
)

// findUntrackedFile is Plan.FindUntrackedFile.
func (pl *planner) findUntrackedFile(v *Volume) (found string) {
	if !v.HasContent {
		return ""
	}
	top := gitindex.ResolveLinks(v.Path)
	_ = filepath.WalkDir(top, func(name string, entry fs.DirEntry, err error) error { // it returns no error of its own
		own := pl.sources[name]
		isElsewhere := own != nil && name != top && (own.kind != Data || &own.root.volume != v)
		switch {
		case err != nil: // a container has probably written what this user may not read
		case entry.IsDir() && (isElsewhere || entry.Name() == ".git"):
			return fs.SkipDir
		case entry.IsDir(), isElsewhere, entry.Type()&fs.ModeSocket != 0:
			return nil
		case gitindex.IsPlaceholder(entry.Name()), entry.Name() == ".DS_Store":
			return nil
		case pl.git.TracksAny(name) && !pl.git.IsChangedDatabase(name): // first content may leave a database out
			return nil
		}
		found = v.Path + name[len(top):]
		return fs.SkipAll
	})
	return found
}
