package upload

import (
	"context"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/remote/source"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

// LocalWarnings returns a warning for each path in the `files` and `mounts` of a tree, and for each image, that apply could
// not use now, usually because a file does not exist. It adds apply's warnings about the programs in the other paths,
// and its refusals of private files and env files. treePath is as File.Path.
// It hashes and downloads nothing, and needs no cluster.
func LocalWarnings(ctx context.Context, treePath string, s tree.Spec) (warnings []string) {
	t := &treeFile{uses: appendUses(nil, s.Name, s.Children)}
	listed := make(map[sourceKey]*localFolder) // nil if the path cannot be used
	for i := range t.uses {
		u := &t.uses[i]
		key := sourceKey{path: u.files.Path, isMount: u.mount != nil}
		if _, known := listed[key]; !known && u.files.Path != "" {
			found, err := source.List(ctx, *u.files, u.sourceOptions(treePath))
			if err != nil {
				listed[key] = nil
				warnings = append(warnings, fmt.Sprintf("%s cannot be applied yet: %v", u.describe(), err))
				continue
			}
			listed[key] = &localFolder{Source: found, name: source.Name(*u.files)}
		}
		u.local = listed[key]
	}
	for _, err := range append(t.checkPrivateFiles(ctx), t.listMissingEnvFiles()...) {
		warnings = append(warnings, err.Error())
	}
	for _, f := range t.listUnclearEnvFiles() {
		warnings = append(warnings, f.err.Error())
	}
	for _, u := range appendImageUses(nil, s.Name, s.Children) {
		c := u.child.Program.Container
		if err := image.CheckLocally(c.Image, filepath.Dir(treePath)); err != nil && len(c.Folders) == 0 {
			warnings = append(warnings, fmt.Sprintf("the image %s of %s cannot be applied yet: %v", image.Name(c.Image), u.path, err))
		}
	}
	return append(warnings, treeWarnings(t)...)
}

// treeWarnings returns the reasons why children of a tree will probably not start from their files.
func treeWarnings(t *treeFile) (warnings []string) {
	for _, u := range t.uses {
		if u.child.Program.Container != nil {
			continue
		}
		for _, warning := range []string{architectureWarning(u, t.cluster.Architectures), programWarning(u, t.cluster.Architectures)} {
			if warning != "" && !slices.Contains(warnings, u.path+": "+warning) {
				warnings = append(warnings, u.path+": "+warning)
			}
		}
	}
	return warnings
}

// unfitNodes returns the nodes whose architecture does not suit a child, each with its architecture. A child with
// `needs` may be meant for some nodes only, so it has unfit nodes only if no node suits it.
func unfitNodes(child *tree.ChildSpec, architectures map[string]string, suits func(arch string) bool) (nodes []string) {
	for _, name := range slices.Sorted(maps.Keys(architectures)) {
		if !suits(architectures[name]) {
			nodes = append(nodes, name+" ("+architectures[name]+")")
		}
	}
	if len(child.Placement.Needs) > 0 && len(nodes) < len(architectures) {
		return nil
	}
	return nodes
}

func architectureWarning(u folderUse, architectures map[string]string) string {
	nodes := unfitNodes(u.child, architectures, func(arch string) bool {
		_, found := tree.FilesFor(u.child.Program.Files, arch)
		return found
	})
	if len(nodes) == 0 {
		return ""
	}
	return "files has no folder for the architecture of " + listNames(nodes) + ", so the child cannot run there"
}

// programWarning checks the working directory and the program of a child against its folder.
func programWarning(u folderUse, architectures map[string]string) string {
	if u.local == nil || expand.HasInstance(u.child.Program.Dir) {
		return ""
	}
	p, m := u.child.Program, u.local.Manifest
	switch i, missing := findInManifest(m, path.Clean(p.Dir)); {
	case missing:
		return fmt.Sprintf("dir %q is not in %s", p.Dir, u.local.name)
	case i >= 0 && m.Entries[i].Kind != folder.Dir:
		return fmt.Sprintf("dir %q in %s is not a folder", p.Dir, u.local.name)
	}
	name := programInFolder(p)
	if name == "" {
		return bareNameWarning(u)
	}
	i, missing := findInManifest(m, name)
	switch {
	case missing:
		return fmt.Sprintf("the program %q is not in %s, or it is ignored", name, u.local.name)
	case i < 0:
		return ""
	case m.Entries[i].Kind == folder.Dir:
		return fmt.Sprintf("the program %q in %s is a folder", name, u.local.name)
	case m.Entries[i].Mode != folder.ModeExecutable:
		return fmt.Sprintf("the program %q in %s is not executable; fix that with chmod +x", name, u.local.name)
	case m.Entries[i].Size == 0:
		return fmt.Sprintf("the program %q in %s is empty", name, u.local.name)
	}
	head, err := readHeader(filepath.Join(u.local.Dir, name))
	if err != nil {
		return "" // the upload reports it
	}
	if fault := binaryFault(u, identifyBinary(head), architectures); fault != "" {
		return fmt.Sprintf("the program %q in %s is built for %s", name, u.local.name, fault)
	}
	return ""
}

// bareNameWarning warns if the program is looked up in PATH although the working directory has a file of that name.
func bareNameWarning(u folderUse) string {
	p, m := u.child.Program, u.local.Manifest
	if len(p.Argv) == 0 || strings.Contains(p.Argv[0], "/") || p.Env["PATH"] != "" {
		return ""
	}
	i, found := m.Find(path.Join(p.Dir, p.Argv[0]))
	if !found || m.Entries[i].Kind != folder.File {
		return ""
	}
	return fmt.Sprintf("%q is looked up in PATH; to run the file in %s, write %q", p.Argv[0], u.local.name, "./"+p.Argv[0])
}

// binaryFault says what a binary is built for, if it cannot run where it should. Otherwise it returns "".
func binaryFault(u folderUse, b binaryKind, architectures map[string]string) string {
	switch {
	case b.system != "" && b.system != linuxSystem:
		return b.system + ", but the nodes run Linux"
	case b.arch == "", u.files.Arch != "" && b.runsOn(u.files.Arch):
		return ""
	case u.files.Arch != "":
		return b.arch + ", but files lists it for " + u.files.Arch
	}
	if nodes := unfitNodes(u.child, architectures, b.runsOn); len(nodes) > 0 {
		return b.arch + ", so it cannot run on " + listNames(nodes)
	}
	return ""
}

// programInFolder returns the path of a child's program within its files, or "" if the program is elsewhere.
func programInFolder(p *tree.Program) string {
	if len(p.Argv) == 0 {
		return ""
	}
	name, inFiles := strings.CutPrefix(p.Argv[0], "$("+tree.EnvFiles+")/")
	switch {
	case strings.Contains(name, "$"), path.IsAbs(name), !inFiles && !strings.Contains(name, "/"):
		return ""
	case !inFiles:
		name = path.Join(p.Dir, name)
	}
	return path.Clean(name)
}

// findInManifest returns the position of a path in a manifest. If the path leads through a link, the position is -1, but the path
// does not count as missing.
func findInManifest(m *folder.Manifest, name string) (position int, missing bool) {
	for at := name; ; at = path.Dir(at) {
		i, found := m.Find(at)
		switch {
		case found && m.Entries[i].Kind == folder.Symlink:
			return -1, false
		case found && at == name:
			return i, false
		case found, at == path.Dir(at):
			return -1, true
		}
	}
}
