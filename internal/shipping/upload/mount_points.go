package upload

import (
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/selfware/selfware/internal/shipping/folder/source"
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
		add(target, false)
	}
	for _, v := range p.Volumes {
		add(v.Path, path.Ext(v.Subfolder) != "")
	}
	for _, m := range p.Container.Mounts {
		name := m.Files.Path
		if !filepath.IsAbs(name) {
			name = filepath.Join(filepath.Dir(f.Path), name)
		}
		info, err := os.Stat(name)
		add(m.Path, err == nil && !info.IsDir() || m.Files.Path == "" && path.Ext(m.Path) != "")
	}
	return points
}
