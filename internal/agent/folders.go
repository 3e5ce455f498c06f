package agent

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// This file gives a process its shipped files and its volumes. The runner waits for them.

// foldersOf returns the folders of a child, or nil if it has none.
func (a *Agent) foldersOf(path, instance string, p *tree.Program, shared *tree.VolumeUses) *claim.Folders {
	if a.cfg.Folders == nil || len(p.Files)+len(p.Volumes) == 0 && p.Container == nil {
		return nil
	}
	f := a.cfg.Folders(tree.TreeName(path), instance, p)
	if f == nil {
		return nil
	}
	if f.WorkDir != "" {
		f.Child = path
	}
	for i, v := range p.Volumes {
		if v.Shared && shared != nil {
			f.Volumes[i].AllUses = listUsesOfVolume(v.Name, shared)
		}
	}
	return f
}

// listUsesOfVolume returns claim.Volume.AllUses for a shared volume.
func listUsesOfVolume(name string, shared *tree.VolumeUses) []tree.VolumeUse {
	return slices.DeleteFunc(slices.Clone(shared.List), func(u tree.VolumeUse) bool { return u.Volume != name || u.Content == "" })
}

// placeWriters returns runner.Spec.Writers for the writers of an order.
func (a *Agent) placeWriters(writers []tree.VolumeWriter) map[string][]claim.Writer {
	if len(writers) == 0 {
		return nil
	}
	byVolume := make(map[string][]claim.Writer)
	for _, w := range writers {
		placed := claim.Writer{Path: w.Path, Subfolder: w.Volume.Subfolder, IsJob: w.IsJob, User: w.User, Group: w.Group}
		if len(w.Image) > 0 {
			placed.MountPath = w.Volume.Path
			if f := a.foldersOf(w.Path, "", &tree.Program{Container: &tree.Container{Folders: w.Image}}, nil); f != nil {
				placed.Image = f.Files
			}
		}
		name := w.Volume.FullName(tree.TreeName(w.Path), "")
		byVolume[name] = append(byVolume[name], placed)
	}
	return byVolume
}

// withFolderVariables returns values together with the variables that hold the paths of the folders of p.
func withFolderVariables(values tree.Variables, p *tree.Program, f *claim.Folders) tree.Variables {
	if f == nil {
		return values
	}
	all := make(tree.Variables)
	maps.Copy(all, values)
	if len(p.Files) > 0 {
		all[tree.EnvFiles] = f.ProgramFolder()
	}
	for i, v := range slices.Backward(p.Volumes) { // a volume with several paths gets the first
		all[v.Variable()] = f.Volumes[i].Path
		if p.Container != nil {
			all[v.Variable()] = v.Path
		}
	}
	return all
}

// addFoldersToSpec makes the shipped files the working directory, and lets a sandbox write to the volumes and the
// scratch folders.
func addFoldersToSpec(s *runner.Spec, f *claim.Folders) {
	if f == nil {
		return
	}
	s.Folders = f
	if f.Files != "" && s.Container == nil && !filepath.IsAbs(s.Dir) {
		s.Dir = filepath.Join(f.ProgramFolder(), s.Dir)
	}
	if s.Writes != nil {
		s.Writes = &tree.Only{List: slices.Concat(s.Writes.List, f.VolumePaths())}
	}
	if s.Writes != nil && len(f.Scratch) > 0 {
		s.Writes.List = append(s.Writes.List, f.ScratchFolder())
	}
}

// mustWaitForPredecessor reports whether a start on a shared volume must wait for a life of its tree that no order names.
// The log has ended that life while the node was lost, and it may be the same program under an earlier path. The runner
// keeps processes apart only on volumes that are not shared.
func (a *Agent) mustWaitForPredecessor(path string, o *order) bool {
	if o.program == nil || !slices.ContainsFunc(o.program.Volumes, func(v tree.Volume) bool { return v.Shared }) {
		return false
	}
	for _, e := range a.table.children { // order-free: any of them
		isLeftOver := func(l life) bool { return l.phase != ended && e.findOrder(l.epoch) == nil }
		if tree.TreeName(e.path) == tree.TreeName(path) && slices.ContainsFunc(e.lives, isLeftOver) {
			a.exitAwaited = true
			return true
		}
	}
	return false
}

// updateWaitingStarts gives lives that are starting the volumes of their latest orders. After a move was aborted, only
// the new order may open the volume that the move has sealed.
func (a *Agent) updateWaitingStarts(orders []link.Order) {
	for i := range orders {
		o := &orders[i]
		if o.Action != tree.Halt && o.Program != nil && len(o.Program.Volumes) > 0 {
			a.cfg.Runner.UpdateFolders(o.Ref, a.foldersOf(o.Path, o.Instance, o.Program, o.SharedUses))
		}
	}
}

// CheckProgram returns what the node of r lacks to start p, such as its program or its user, or nil. It runs nothing.
// The files and the volumes f need not exist yet, so paths inside them, and paths with variables, are not checked.
func CheckProgram(r *runner.Runner, p *tree.Program, f *claim.Folders) error {
	isRelative := func(path string) bool { return !filepath.IsAbs(strings.TrimPrefix(path, "-")) }
	hasVariable := func(path string) bool {
		return strings.Contains(path, "$(") || isRelative(path) && strings.Contains(p.Dir, "$(")
	}
	isUnknown := func(path string) bool {
		return hasVariable(path) || len(p.Files) > 0 && !filepath.IsAbs(p.Dir) && isRelative(path)
	}
	s := runnerSpecOf(Launch{Program: p})
	s.Folders = f
	if p.Container != nil {
		s.Container.Mounts = slices.DeleteFunc(s.Container.Mounts, func(m oci.Mount) bool { return hasVariable(m.Source) })
		return r.Check(s)
	}
	if s.Writes != nil {
		s.Writes = &tree.Only{List: slices.DeleteFunc(slices.Clone(s.Writes.List), hasVariable)}
	}
	s.EnvFile, s.MoreEnvFiles = "", slices.DeleteFunc(slices.Clone(p.EnvFiles()), isUnknown)
	if isUnknown(s.Dir) {
		s.Dir = ""
	}
	// A program without a slash is looked up in PATH, which an env file that cannot be read yet may set.
	searchPath, hasOwnPath := p.Env["PATH"]
	searchPathIsKnown := len(s.MoreEnvFiles) == len(p.EnvFiles())
	if hasOwnPath {
		s.Env = []string{"PATH=" + searchPath}
		searchPathIsKnown = !slices.ContainsFunc(filepath.SplitList(searchPath), isUnknown)
	}
	commands := [][]string{p.Argv}
	if len(p.BeforeStart) > 0 {
		commands = append(commands, p.BeforeStart[0].Argv)
	}
	for _, argv := range commands {
		s.Argv = nil
		switch {
		case len(argv) == 0 || strings.Contains(argv[0], "$("):
		case strings.Contains(argv[0], "/") && !isUnknown(argv[0]), !strings.Contains(argv[0], "/") && searchPathIsKnown:
			s.Argv = argv
		}
		if err := r.Check(s); err != nil {
			return err
		}
	}
	return nil
}
