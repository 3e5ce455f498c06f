package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/textutil"
)

// This file is for mirrored volumes. The file system of such a volume is mounted in place of its folder, so it has the
// stamp, the owners and the data, and everything else in this package treats it like a plain copy.

// MirrorsFolder is the folder of a store that has one folder for each mirror.
const MirrorsFolder = "mirrors"

// ImageStateFile is the file in the folder of a mirror that has its ImageOwner, among other things, as JSON.
const ImageStateFile = "state"

// ImageOwner says whose image a folder has.
type ImageOwner struct {
	Cluster  string `json:"cluster"`
	Node     string `json:"node"`
	Volume   string `json:"volume"`
	VolumeID uint64 `json:"volume_id"`
}

// PlainFolder is the folder of a mirror in which a conversion builds the plain copy of its volume.
const PlainFolder = "plain"

// mountPatience is how long a backup waits for the mount of a mirror. The node for the copy receives no other backup meanwhile.
const mountPatience = 5 * time.Minute

// MirrorDir returns the folder with the image of a mirror. The id of a mirror is also the generation of its volume.
func (p Place) MirrorDir(id uint64) string {
	return filepath.Join(p.Store, MirrorsFolder, strconv.FormatUint(id, 10))
}

func (p Place) hasMirror(id uint64) bool { return len(listNames(p.MirrorDir(id))) > 0 }

// isUnmounted reports whether a generation of a volume is a mirror of this node whose mount point is still empty, or
// still has the plain copy that was converted.
func (p Place) isUnmounted(name string, generation uint64) bool {
	if !p.hasMirror(generation) {
		return false
	}
	_, err := p.installedStamp(name, generation)
	return FindingOf(err) == Older || len(listNames(homeDir(p.Store, name))) == 0
}

// hasPlainCopy reports whether a conversion has built this generation from a mirror, and the agent has yet to install it.
func (p Place) hasPlainCopy(generation uint64) bool {
	root := filepath.Join(p.Store, MirrorsFolder)
	return slices.ContainsFunc(listNames(root), func(id string) bool {
		s, err := readStamp(filepath.Join(root, id, PlainFolder))
		return err == nil && p.owns(s) && s.Generation == generation
	})
}

// waitMounted waits while a volume is a mirror that is not mounted. The replicated state cannot tell, because it still has
// the mount from before a reboot.
func (p Place) waitMounted(ctx context.Context, name string, generation uint64) error {
	return retryFor(ctx, mountPatience, func(context.Context) error {
		if p.isUnmounted(name, generation) {
			return checkErrorf(name, Unmounted, "was not mounted within %s", textutil.Duration(mountPatience))
		}
		return nil
	})
}

// ImageHelper prepares the folders of a node's mirrored volumes. It runs in the agent.
type ImageHelper struct{ m *Manager }

// NewImageHelper returns an ImageHelper. inUse is Config.InUse.
func NewImageHelper(place Place, inUse func(context.Context) ([]string, error), log *slog.Logger) ImageHelper {
	return ImageHelper{New(Config{Place: place, InUse: inUse, Log: log})}
}

// Folder returns the folder that has the stamp and the data of an installed volume.
func (h ImageHelper) Folder(name string) string { return homeDir(h.m.cfg.Place.Store, name) }

// Hold returns when no process uses the current copy of a volume. No worker starts on it until release is called.
func (h ImageHelper) Hold(ctx context.Context, name string, generation, mark uint64) (release func(), err error) {
	if _, err := h.m.waitInstalled(ctx, name, generation); err != nil {
		return nil, err
	}
	if _, err := h.m.cfg.Place.currentStamp(name, generation, mark); err != nil {
		return nil, err
	}
	release, err = h.m.holdInstalled(ctx, name, processTimeout)
	if err != nil {
		return nil, err
	}
	if err := h.m.waitUnused(ctx, name); err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// Stamp marks the complete copy in dir as a new generation of the volume with this id.
func (h ImageHelper) Stamp(dir string, id, generation uint64) error {
	return writeStamp(dir, stamp{Cluster: h.m.cfg.Place.Cluster, Node: h.m.cfg.Place.Node, ID: id, Generation: generation})
}

// Adopt makes the mounted copy of a volume belong to this node, so that workers can start on it.
func (h ImageHelper) Adopt(name string) error {
	s, err := readStamp(h.Folder(name))
	if err != nil || s.Node == h.m.cfg.Place.Node {
		return err
	}
	s.Node = h.m.cfg.Place.Node
	return writeStamp(h.Folder(name), s)
}

// Invalidate keeps all workers from starting on the installed copy of a volume, which is no longer current.
func (h ImageHelper) Invalidate(name string) error {
	return os.Remove(filepath.Join(h.Folder(name), stampFile))
}

// MakeMountPoint leaves an empty folder in place of a volume. It retires a copy that is older than generation. source is the
// generation that this node has converted into the image, or 0.
func (h ImageHelper) MakeMountPoint(name string, generation, source uint64) error {
	dir := h.Folder(name)
	s, err := readStamp(dir)
	if err == nil && h.m.cfg.Place.owns(s) && s.Generation >= generation {
		if s.Generation == generation && len(listNames(dir)) == 1 { // the stamp was written just after an unmount, and has no data
			return h.Invalidate(name)
		}
		return fmt.Errorf("%s has generation %d, which generation %d must not replace", dir, s.Generation, generation)
	}
	if len(listNames(dir)) > 0 {
		suffix := strandedSuffix
		if err == nil && s.Generation == source {
			suffix = movedSuffix
		}
		if err := h.m.retireCopy(diskCopy{name: name, dir: dir}, suffix); err != nil {
			return err
		}
	}
	return makeDirs(dir, passMode)
}

// ReserveMountPoint creates the folder of a volume if it is missing, so that MakeMountPoint needs no disk space.
func (h ImageHelper) ReserveMountPoint(name string) error { return makeDirs(h.Folder(name), passMode) }

// WaitUnused waits up to a minute until no worker of this node uses a volume.
func (h ImageHelper) WaitUnused(ctx context.Context, name string) error {
	return h.m.waitUnused(ctx, name)
}

// Install renames the complete copy in dir into place. The volume's folder must be empty or missing.
func (h ImageHelper) Install(name, dir string) error {
	if err := os.Remove(h.Folder(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := linux.SyncDir(filepath.Dir(h.Folder(name))); err != nil {
		return err
	}
	return renameDurably(dir, h.Folder(name))
}
