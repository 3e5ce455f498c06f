package tree

import (
	"slices"
	"strings"
)

// MaxVolumeWriters limits Order.Writers, because each writer of a volume gets the whole list.
const MaxVolumeWriters = 100

// VolumeWriter is a child that may write to a shared volume, with the settings that decide which user it runs as.
type VolumeWriter struct {
	// Path is the child's path in the tree file, so it stands for all instances.
	Path   string `json:"path"`
	IsJob  bool   `json:"is_job,omitempty"`
	Volume Volume `json:"volume"`
	User   string `json:"user,omitempty"`
	Group  string `json:"group,omitempty"`
	// Image is Container.Folders. It is empty for a program without an image.
	Image []Files `json:"image,omitempty"`
}

// ListVolumeWriters returns the writers of those volumes in the list that are shared.
func (s *Spec) ListVolumeWriters(volumes []Volume) (writers []VolumeWriter) {
	var walk func(parent string, children []ChildSpec)
	walk = func(parent string, children []ChildSpec) {
		for i := range children {
			c, path := &children[i], parent+"/"+children[i].ID
			walk(path, c.Children)
			if c.Program == nil {
				continue
			}
			for _, v := range c.Program.Volumes {
				if v.ReadOnly || !slices.ContainsFunc(volumes, func(other Volume) bool { return other.Shared && other.Name == v.Name }) {
					continue
				}
				w := VolumeWriter{Path: path, IsJob: c.Job != nil, Volume: v, User: c.Program.User, Group: c.Program.Group}
				if c.Program.Container != nil {
					w.Image = c.Program.Container.Folders
				}
				writers = append(writers, w)
			}
		}
	}
	if slices.ContainsFunc(volumes, func(v Volume) bool { return v.Shared && !v.ReadOnly }) {
		walk(s.Name, s.Children)
	}
	return writers
}

// SubfoldersOverlap reports whether two values of Volume.Subfolder are equal, or one is inside the other.
func SubfoldersOverlap(a, b string) bool {
	return a == "" || b == "" || strings.HasPrefix(a+"/", b+"/") || strings.HasPrefix(b+"/", a+"/")
}
