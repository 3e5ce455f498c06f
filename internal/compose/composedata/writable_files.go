package composedata

import (
	"fmt"
	"io"
	"os"
	"path"
	"slices"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/remote/gitindex"
	"github.com/selfware/selfware/tree"
)

// This file is about single files to which a service may write.

// isRareDatabaseName matches the names of databases that gitindex.IsDatabaseName lacks. The volumes of running trees depend on that list.
var isRareDatabaseName = matcher(`(?i)\.(db3|s3db|sl3|sqlitedb|ddb)$`)

// hasDatabaseHeader matches the first bytes of the files of SQLite and DuckDB.
func hasDatabaseHeader(start []byte) bool {
	return string(start[:16]) == "SQLite format 3\x00" || string(start[8:12]) == "DUCK"
}

// isDatabaseFile reports whether the file s is a database, by its name here or in a container, or by its content.
func (s *source) isDatabaseFile() bool {
	hasName := func(name string) bool { return gitindex.IsDatabaseName(name) || isRareDatabaseName(name) }
	if hasName(s.key) || slices.ContainsFunc(s.uses, func(u *use) bool { return hasName(u.Target) }) {
		return true
	}
	if info, err := os.Stat(s.key); err != nil || !info.Mode().IsRegular() { // a pipe might never end
		return false
	}
	f, err := os.Open(s.key)
	if err != nil {
		return false
	}
	defer f.Close()
	start := make([]byte, 16)
	_, err = io.ReadFull(f, start)
	return err == nil && hasDatabaseHeader(start)
}

// planWritableFiles gives the scratch files among the mounts of a service their content, and refuses the files that cannot
// work. running is the service's running program, or nil.
func (pl *planner) planWritableFiles(mounts []Mount, running *tree.Program) {
	for i, m := range mounts {
		if m.source == nil || !m.source.isFile {
			continue
		}
		mounts[i].IsFile, mounts[i].IsLoneDatabase = true, isLoneDatabase(m, mounts)
		switch name := pl.formatPath(m.source); {
		case mounts[i].IsLoneDatabase && !keepsWritesAt(running, m.Target):
			pl.addRefusal(fmt.Errorf("cannot mount the database %q as a single file: each restart would lose the files that it keeps "+
				"beside it, and the rows in them; stop its program, move it with those files into a new folder that git ignores, mount "+
				"that folder, as in `./dbdata:/dbdata`, and let the program open %q; if it is only read, add `:ro` to its mount instead",
				name, "/dbdata/"+path.Base(m.source.path)))
		case m.Kind == Shipped:
			mounts[i].CanBeScratchFile = isPresent(m.source.key)
		case m.Kind == Scratch && isPresent(m.source.key):
			mounts[i].FirstContent, mounts[i].CanContentWait = m.source.path, lacksFirstContent(running, m.Target)
		case m.Kind == Scratch && !lacksFirstContent(running, m.Target):
			pl.addRefusal(fmt.Errorf("cannot copy the scratch file %q: it does not exist; create it", name))
		}
	}
}

// isLoneDatabase reports whether a service may write to a database in the file m, but does not keep the files beside it in
// the same place. mounts has all mounts of that service.
func isLoneDatabase(m Mount, mounts []Mount) bool {
	showsItsFolder := func(outer Mount) bool {
		return outer.Kind == m.Kind && !outer.IsReadOnly && outer.source != nil && outer.source != m.source &&
			isAtSamePlace(m, outer)
	}
	return (m.Kind == Data || m.Kind == Host) && !m.IsReadOnly && m.source.isDatabaseFile() && !slices.ContainsFunc(mounts, showsItsFolder)
}

// isAtSamePlace reports whether the mount outer would show the source of m at its target, even without m.
func isAtSamePlace(m, outer Mount) bool {
	return outer.Volume == m.Volume && paths.IsWithin(m.Target, outer.Target) && outer.source.key+m.Target[len(outer.Target):] == m.source.key
}

// keepsWritesAt reports whether a program, which may be nil, has a writable volume or path of the machine at target.
func keepsWritesAt(p *tree.Program, target string) bool {
	if p == nil || p.Container == nil {
		return false
	}
	return slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return v.Path == target && !v.ReadOnly }) ||
		slices.ContainsFunc(p.Container.Mounts, func(m tree.Mount) bool { return m.Path == target && m.Host != "" && !m.ReadOnly })
}

func isPresent(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}
