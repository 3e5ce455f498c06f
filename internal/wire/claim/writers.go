package claim

// Writers are the children that may write to a shared volume in the current revision of its tree, whether or not they run.
type Writers struct {
	// List is empty if the order does not name the writers.
	List []Writer
	// RootStillRuns is set if another process that runs as root may be writing to the volume.
	RootStillRuns bool
}

// Writer is a tree.VolumeWriter, with the place of its image on this node.
type Writer struct {
	Path, Subfolder string
	IsJob           bool
	User, Group     string
	// Image is "" for a program without an image. MountPath is where the container has the volume.
	Image, MountPath string

	// IDs are added by the runner. They stay nil if the image is not on this node yet, or the user does not exist.
	IDs *WriterIDs
}

// WriterIDs has ids as the machine sees them.
type WriterIDs struct {
	UID, GID uint32
	// FolderUID and FolderGID own the image's folder at Writer.MountPath. They are 0 if there is no such folder.
	FolderUID, FolderGID uint32
}
