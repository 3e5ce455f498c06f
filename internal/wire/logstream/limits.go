package logstream

// How much a node keeps of each stream, unless the child's file says otherwise.
const (
	DefaultKeep     = 3 // rotated files
	DefaultFileSize = 8 << 20
)
