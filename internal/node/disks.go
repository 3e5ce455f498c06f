package node

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/storage/diskusage"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/storage/store/host"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/supervisor/health"
)

// This file reports the node's full disks. Only the disk of the data dir counts for the node's health, and so for
// placement. A node whose store is full can still run every child that needs no store.

// dataDiskCheck is health.Disk, and also checks the inodes.
type dataDiskCheck struct{ health.Disk }

// Check implements health.HealthCheck.
func (c dataDiskCheck) Check(ctx context.Context) health.HealthStatus {
	fill := diskusage.MeasureFill(c.Path)
	if !fill.OfInodes || fill.Share() <= c.Degraded {
		return c.Disk.Check(ctx)
	}
	reason := fmt.Sprintf("%s: %.1f%% of %d inodes are in use", c.Name(), 100*fill.Share(), fill.Size)
	if fill.Share() > c.Unhealthy {
		return health.Unhealthy(reason, health.Critical)
	}
	return health.Degraded(reason)
}

func (n *Node) newDiskWatcher() *diskusage.Watcher {
	return diskusage.NewWatcher(diskusage.Config{
		DataDir: host.Absolute(n.dir), StoreDir: n.findStoreDisk, Folders: n.listDiskConsumers, Threshold: degradedUsage, Interval: checkInterval,
	})
}

// findStoreDisk returns a folder on the disk of the store. It returns "" if the node has never needed a store, and has no
// --store.
func (n *Node) findStoreDisk() string {
	dir := n.settings.storeDir(n.dir)
	if n.settings.Store == "" && !store.Exists(dir) {
		return ""
	}
	return host.NearestExisting(dir)
}

// listDiskConsumers lists the folders in the data dir and in the store that can become large.
func (n *Node) listDiskConsumers(ctx context.Context) []diskreport.Consumer {
	dataDir := host.Absolute(n.dir)
	return slices.Concat(
		n.listContainerLayers(),
		store.ListConsumers(n.settings.storeDir(n.dir)),
		[]diskreport.Consumer{{Kind: diskreport.State, Folder: filepath.Join(dataDir, "raft")}},
		listLogFolders(ctx, filepath.Join(dataDir, "logs")),
	)
}

func (n *Node) listContainerLayers() (layers []diskreport.Consumer) {
	entries, _ := os.ReadDir(n.storeHost.ContainersDir()) // it does not exist until the node has run a container
	children := make(map[string]string)
	for bundle, child := range n.listBundles() {
		children[bundle.DiskFolder()] = child
	}
	for _, entry := range entries {
		layer := diskreport.Consumer{Kind: diskreport.Deleting, Folder: filepath.Join(n.storeHost.ContainersDir(), entry.Name())}
		if child, runs := children[layer.Folder]; runs {
			layer.Kind, layer.Name = diskreport.Container, child
		}
		layers = append(layers, layer)
	}
	return layers
}

func (n *Node) listBundles() map[*oci.Bundle]string {
	if n.runner == nil {
		return nil
	}
	return n.runner.Bundles()
}

// listLogFolders lists the folders below root. The name of each is the path of a child.
func listLogFolders(ctx context.Context, root string) (logs []diskreport.Consumer) {
	_ = fs.WalkDir(os.DirFS(root), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && path != "." {
			logs = append(logs, diskreport.Consumer{Kind: diskreport.Logs, Name: path, Folder: filepath.Join(root, path)})
		}
		return ctx.Err()
	})
	return logs
}

// reportDisks returns the node's full disks, and the containers that have started on one. It reads no disk.
func (n *Node) reportDisks() diskreport.NodeDisks {
	r := diskreport.NodeDisks{Full: n.disks.FullDisks()}
	for bundle, child := range n.listBundles() {
		if used, size := bundle.MeasureMemoryLayer(); size > 0 {
			r.MemoryLayers = append(r.MemoryLayers, diskreport.MemoryLayer{Path: child, Used: used, Size: size})
		}
	}
	slices.SortFunc(r.MemoryLayers, func(a, b diskreport.MemoryLayer) int { return cmp.Compare(a.Path, b.Path) })
	return r
}
