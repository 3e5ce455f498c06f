package tree

// Container says that a program runs from a container image. Program.Argv replaces the command of the image, and may be
// empty. Program.User, Program.Group, Program.Dir and the env files are looked up inside the image.
type Container struct {
	// Image is the image as the tree file names it, such as postgres:16 or docker-archive:app.tar.
	Image string `json:"image"`
	// Folders has the Arch and the Digest of the unpacked image for each architecture. The command that applies the
	// tree file uploads the image, and fills in this list.
	Folders []Files `json:"folders,omitempty"`
	// Entrypoint replaces the entry point of the image, and then the command of the image is not used either. With nil
	// the image's entry point is used.
	Entrypoint *Only `json:"entrypoint,omitempty"`
	// Mounts are sorted by Path.
	Mounts []Mount `json:"mounts,omitempty"`
	// Scratch lists folders inside the container whose content is lost when the process ends.
	Scratch []string `json:"scratch,omitempty"`
	// HostNetwork lets the program use the network of the machine instead of a network of its own.
	HostNetwork bool `json:"host_network,omitempty"`
	// Hosts maps further host names to IP addresses, or to the paths of children.
	Hosts map[string]string `json:"hosts,omitempty"`
	// Expose asks the command that applies the tree file to add the ports that the image exposes to Program.Ports. That
	// command then clears it.
	Expose bool `json:"expose,omitempty"`
}

// Mount is a folder or a file that appears inside a container. It has either Files or Host.
type Mount struct {
	// Path is where it appears. It is absolute and clean.
	Path string `json:"path"`
	// Files are shipped like Program.Files, and are read-only. They have no Arch.
	Files Files `json:"files,omitzero"`
	// File is the name of the only file in Files, if that file is mounted instead of the folder.
	File string `json:"file,omitempty"`
	// Host is a folder or a file of the machine. The container has the permissions of "others" there.
	Host     string `json:"host,omitempty"`
	ReadOnly bool   `json:"read_only,omitempty"`
}

// HasOwnNetwork reports whether the program runs in a network namespace of its own.
func (p *Program) HasOwnNetwork() bool { return p.Container != nil && !p.Container.HostNetwork }
