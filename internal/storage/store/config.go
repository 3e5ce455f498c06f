package store

import (
	"context"
	"log/slog"
	"net"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// Config has the settings of a Store.
type Config struct {
	// Dir is the store's folder, as an absolute path. New creates it.
	Dir string
	// ClusterID and NodeID are written into the stamps of volumes.
	ClusterID string
	NodeID    string
	Node      Node
	// Arch is the architecture that reports name. The default is runtime.GOARCH.
	Arch string
	// MeasureDisk replaces the measurement of the file system that holds Dir. It is for tests.
	MeasureDisk func() (Disk, error)
	// CanSetOwners replaces folder.CanSetOwners. It is for tests.
	CanSetOwners func(dir string) (bool, error)
	// CanProtectFiles replaces the check whether the node can keep its children from writing to shipped files. It is for tests.
	CanProtectFiles func() bool
	// AllowTmpfs permits volumes on a file system that is kept in memory.
	AllowTmpfs bool
	// InBackground calls work with a low priority, and returns when work has. Goroutines that work starts have the normal
	// priority. If InBackground is nil, all work has the normal priority.
	InBackground func(work func())
	// Log may be nil.
	Log *slog.Logger
}

// Node is what a store needs from the node that it belongs to. Its methods are called concurrently.
type Node interface {
	// DialStore connects to the store of another node. The connection carries HTTP/1.1.
	DialStore(ctx context.Context, peer plan.Peer) (net.Conn, error)
	// FoldersInUse returns the paths of the shipped folders (FilesPath) and of the volumes' data folders that the node's
	// processes use, including hooks, exec commands and processes that are still starting. A start must be listed before
	// it looks at its folders. While FoldersInUse fails, the store assumes that every folder is in use.
	FoldersInUse(ctx context.Context) ([]string, error)
	// VolumesOfCommands returns the full names of the volumes that commands of `exec --new` use.
	VolumesOfCommands(ctx context.Context) ([]string, error)
	// CanStart returns nil if the node can start the program, and otherwise says what the node lacks.
	CanStart(ctx context.Context, program *tree.Program) error
	// Freeze stops all processes that use the volumes at paths, for limit at most. With a limit of 0, it fails if there are
	// any. thaw must be called, and reports whether nothing could change the volumes in between.
	Freeze(ctx context.Context, paths []string, limit time.Duration) (thaw func() (held bool), err error)
	// FindImageLacks returns what the node lacks to run images.
	FindImageLacks(ctx context.Context) (plan.ImageLacks, error)
}
