package volumeuse

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

// MaxWriters limits Order.Writers, because each writer of a volume gets the whole list.
const MaxWriters = 100

// ListWriters returns the writers of those volumes in the list that are shared. Their subfolders are those of the given
// instance, which may be empty.
func ListWriters(s *tree.Spec, volumes []tree.Volume, instance string) (writers []tree.VolumeWriter) {
	var walk func(parent string, children []tree.ChildSpec)
	walk = func(parent string, children []tree.ChildSpec) {
		for i := range children {
			c, path := &children[i], parent+"/"+children[i].ID
			walk(path, c.Children)
			if c.Program == nil {
				continue
			}
			for _, v := range expand.FillPaths(c.Program, instance).Volumes {
				if v.ReadOnly || !slices.ContainsFunc(volumes, func(other tree.Volume) bool { return other.Shared && other.Name == v.Name }) {
					continue
				}
				w := tree.VolumeWriter{Path: path, IsJob: c.Job != nil, Volume: v, User: c.Program.User, Group: c.Program.Group}
				if c.Program.Container != nil {
					w.Image = c.Program.Container.Folders
				}
				writers = append(writers, w)
			}
		}
	}
	if slices.ContainsFunc(volumes, func(v tree.Volume) bool { return v.Shared && !v.ReadOnly }) {
		walk(s.Name, s.Children)
	}
	return writers
}

// SubfoldersOverlap reports whether two values of Volume.Subfolder are equal, or one is inside the other.
func SubfoldersOverlap(a, b string) bool {
	return a == "" || b == "" || strings.HasPrefix(a+"/", b+"/") || strings.HasPrefix(b+"/", a+"/")
}
