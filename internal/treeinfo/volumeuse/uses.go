package volumeuse

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// UnknownContent is a value of VolumeUse.Content that stands for any files. Version 0.9 has stored it in the records of
// volumes that it created under a leader of version 0.8.
const UnknownContent = "unknown"

// Describe returns the use of one of p.Volumes. For a program without an image, the first content is what its shipped
// files have at the path of the volume.
func Describe(p *tree.Program, v tree.Volume) tree.VolumeUse {
	use := tree.VolumeUse{Volume: v.Name, Subfolder: v.Subfolder, ReadOnly: v.ReadOnly}
	switch {
	case p.Container != nil:
		if i := slices.IndexFunc(p.Container.FirstContent, func(m tree.Mount) bool { return m.Path == v.Path }); i >= 0 {
			use.Content = p.Container.FirstContent[i].Files.Digest
		}
	case v.Path != "" && len(p.Files) > 0:
		use.Content = p.Files[0].Digest + "/" + v.Path
	}
	return use
}

// ListShared returns the uses with first content that the programs of s have for the shared volumes of p. It returns nil if
// p has no shared volume.
func ListShared(s *tree.Spec, p *tree.Program) *tree.VolumeUses {
	if !slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return v.Shared }) {
		return nil
	}
	var uses tree.VolumeUses
	s.EachProgram(func(_ string, other *tree.Program) {
		for _, v := range other.Volumes {
			use, isShared := Describe(other, v), slices.ContainsFunc(p.Volumes, func(own tree.Volume) bool { return own.Name == v.Name })
			if isShared && use.Content != "" && !slices.Contains(uses.List, use) {
				uses.List = append(uses.List, use)
			}
		}
	})
	return &uses
}
