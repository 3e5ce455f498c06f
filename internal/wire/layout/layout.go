package layout

// The entries of an image's folder.
const (
	RootFolder = "rootfs"
	ConfigFile = "config.json"
)

// FolderMode is the mode of an image's folder. It tells an image from shipped files, and keeps the users of the
// machine away from the setuid programs inside.
const FolderMode = 0o500

// Inside a container, users and groups have the ids below IDCount. The machine sees them as FirstID and up.
const (
	FirstID = 0x70000000
	IDCount = 65536
)

// IsContainerID reports whether a user or group id of the machine belongs to containers.
func IsContainerID(id uint32) bool { return id >= FirstID && id < FirstID+IDCount }

// Config has the settings of an image that a node uses. The names are those of the OCI image specification.
type Config struct {
	User       string   `json:",omitempty"`
	Env        []string `json:",omitempty"`
	Entrypoint []string `json:",omitempty"`
	Cmd        []string `json:",omitempty"`
	WorkingDir string   `json:",omitempty"`
	StopSignal string   `json:",omitempty"`
	// ExposedPorts are sorted, and have the form "80/tcp".
	ExposedPorts []string `json:",omitempty"`
	// Volumes are sorted, absolute and clean paths.
	Volumes []string `json:",omitempty"`
}
