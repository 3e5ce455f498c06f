package composedata

import (
	"os"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about single files to which a service may write.

// FileAsFolder is a file of this machine in whose place a service finds an empty folder.
type FileAsFolder struct {
	Path string
	// Why follows the words "becomes an empty folder,". It gives the reason, and says what to do.
	Why string
}

// planWritableFiles gives the scratch files among the mounts of a service their content, and lists the files that become
// folders in plan. running is the service's running program, or nil.
func (pl *planner) planWritableFiles(plan *Plan, mounts []Mount, running *tree.Program) {
	for i, m := range mounts {
		if m.source == nil || !m.source.isFile {
			continue
		}
		isNewVolume := m.Kind == Data && m.source.root == m.source && !hasWritableFolder(running, m.Target)
		switch {
		case m.Kind == Shipped:
			mounts[i].CanBeScratchFile = pl.canCopyFile(m.source)
		case m.Kind == Scratch && pl.canCopyFile(m.source):
			mounts[i].FirstContent, mounts[i].CanContentWait = m.source.path, lacksFirstContent(running, m.Target)
		case m.Kind == Scratch:
			plan.addFileAsFolder(m.source.path, "because "+pl.explainScratchFolder(m.source))
		case isNewVolume && pl.isRepeatable && m.FirstContent == "": // import has a step that copies the data
			plan.addFileAsFolder(m.source.path, explainDataFolder(m.source))
		}
	}
}

// canCopyFile reports whether s is a file of which each run would get a copy, if it were Scratch.
func (pl *planner) canCopyFile(s *source) bool {
	return s.isFile && pl.isRepeatable && pl.isCommitted(s.key) && isPresent(s.key)
}

// explainScratchFolder says why a file that is Scratch is not copied, and what to do.
func (pl *planner) explainScratchFolder(s *source) string {
	switch {
	case !pl.isRepeatable:
		return "this tree file has no first_content for it; add that key, or apply the Compose file itself"
	case !isPresent(s.key):
		return "it does not exist on this machine; create it, and add it to git"
	}
	return "only a file that git tracks is copied; add it to git, or mount it without `scratch`"
}

// explainDataFolder returns FileAsFolder.Why for a file that is Data.
func explainDataFolder(s *source) string {
	why := "unless `selfware-node volumes import` has copied it into its volume"
	if isDatabaseName(s.key) {
		why += ", and even then a restart can lose rows, because the files that a database keeps beside it are not in that volume"
	}
	return why + "; move it into a folder of its own, and mount that folder instead"
}

func (p *Plan) addFileAsFolder(path, why string) {
	if f := (FileAsFolder{path, why}); !slices.Contains(p.FilesAsFolders, f) {
		p.FilesAsFolders = append(p.FilesAsFolders, f)
	}
}

func isPresent(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}
