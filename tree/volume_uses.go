package tree

import "slices"

// UnknownContent is a value of VolumeUse.Content that stands for any files.
const UnknownContent = "unknown"

// VolumeUse says where a program mounts a volume, and which first content it has for that place.
type VolumeUse struct {
	Volume    string `json:"volume"`
	Subfolder string `json:"subfolder,omitempty"`
	ReadOnly  bool   `json:"read_only,omitempty"`
	// Content identifies the first content, and changes with it. It is "" if there is none.
	Content string `json:"content,omitempty"`
}

// VolumeUses is a list of uses without repetitions. It is a struct, so that an Order can point to it and stay comparable.
type VolumeUses struct {
	List []VolumeUse `json:"list,omitempty"`
}

// DescribeUse returns the use of one of p.Volumes. For a program without an image, the first content is what its shipped
// files have at the path of the volume.
func (p *Program) DescribeUse(v Volume) VolumeUse {
	use := VolumeUse{Volume: v.Name, Subfolder: v.Subfolder, ReadOnly: v.ReadOnly}
	switch {
	case p.Container != nil:
		if i := slices.IndexFunc(p.Container.FirstContent, func(m Mount) bool { return m.Path == v.Path }); i >= 0 {
			use.Content = p.Container.FirstContent[i].Files.Digest
		}
	case v.Path != "" && len(p.Files) > 0:
		use.Content = p.Files[0].Digest + "/" + v.Path
	}
	return use
}

// ListSharedUses returns the uses with first content that the programs of s have for the shared volumes of p. It returns nil if
// p has no shared volume.
func (s *Spec) ListSharedUses(p *Program) *VolumeUses {
	if !slices.ContainsFunc(p.Volumes, func(v Volume) bool { return v.Shared }) {
		return nil
	}
	var uses VolumeUses
	s.EachProgram(func(_ string, other *Program) {
		for _, v := range other.Volumes {
			use, isShared := other.DescribeUse(v), slices.ContainsFunc(p.Volumes, func(own Volume) bool { return own.Name == v.Name })
			if isShared && use.Content != "" && !slices.Contains(uses.List, use) {
				uses.List = append(uses.List, use)
			}
		}
	})
	return &uses
}
