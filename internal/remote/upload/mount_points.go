package upload

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/remote/source"
	"github.com/selfware/selfware/tree"
)

// listMountPoints returns the places inside a mounted folder at which its container has other mounts. f is the tree file.
func (u folderUse) listMountPoints(f File) (points []source.MountPoint) {
	if u.mount == nil {
		return nil
	}
	add := func(target string, isFile bool) {
		if relative, isInside := strings.CutPrefix(target, u.mount.Path+"/"); isInside {
			points = append(points, source.MountPoint{Path: relative, IsFile: isFile, OmitsContent: f.OmitsCovered})
		}
	}
	p := u.child.Program
	for _, target := range p.Container.Scratch {
		isCopiedFile := func(m tree.Mount) bool { return m.Path == target && m.Files.Path != "" && isSingleFile(f, m) }
		add(target, slices.ContainsFunc(p.Container.FirstContent, isCopiedFile))
	}
	for _, v := range p.Volumes {
		add(v.Path, path.Ext(v.Subfolder) != "")
	}
	for _, m := range p.Container.Mounts {
		add(m.Path, isSingleFile(f, m))
	}
	return points
}

// isSingleFile reports whether the source of a mount in the tree file f is a file. If the source is not on this machine,
// the name in the container decides.
func isSingleFile(f File, m tree.Mount) bool {
	name := m.Files.Path
	if !filepath.IsAbs(name) {
		name = filepath.Join(filepath.Dir(f.Path), name)
	}
	info, err := os.Stat(name)
	return err == nil && !info.IsDir() || m.Files.Path == "" && path.Ext(m.Path) != ""
}
