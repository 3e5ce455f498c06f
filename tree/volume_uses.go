package tree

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
