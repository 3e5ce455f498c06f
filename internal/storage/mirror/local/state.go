package local

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/tree"
)

const stateFile = volume.ImageStateFile

// imageState describes an image on this node. It is stored as JSON.
type imageState struct {
	volume.ImageOwner
	ID    uint64 `json:"id"`
	Minor int    `json:"minor"`
	// IsComplete is set once the image and its metadata exist. WasUsed is set before the image is first attached.
	IsComplete bool `json:"complete,omitempty"`
	WasUsed    bool `json:"used,omitempty"`
	// Pair is steps.Local.Pair.
	Pair uint64 `json:"pair,omitempty"`
	// RestoredFor is the record.Mirror.ForcedPair of the promotion for which the image was last put back in place.
	RestoredFor uint64 `json:"restored_for,omitempty"`
	// Plain is the generation in volume.PlainFolder, once that folder is complete.
	Plain uint64 `json:"plain,omitempty"`
	// Source is the generation of the plain folder that this node has converted into the image.
	Source uint64 `json:"source,omitempty"`
	// IsReleased is set once a plan has had steps.Leftover.IsReleased.
	IsReleased bool `json:"released,omitempty"`
	// These are Unix seconds: when the copies were last being compared, when the home last found that they differ,
	// and since when the image is outdated.
	VerifiedAt int64 `json:"verified_at,omitempty"`
	DifferedAt int64 `json:"differed_at,omitempty"`
	OutdatedAt int64 `json:"outdated_at,omitempty"`
}

func (n *Node) imageDir(id uint64) string { return n.cfg.Place.MirrorDir(id) }

func readState(dir string) (s imageState, err error) {
	text, err := os.ReadFile(filepath.Join(dir, stateFile))
	if err != nil {
		return s, err
	}
	err = json.Unmarshal(text, &s)
	return s, err
}

// listImages returns the images that belong to this node.
func (n *Node) listImages() (images []imageState) {
	root := filepath.Join(n.cfg.Place.Store, volume.MirrorsFolder)
	entries, _ := os.ReadDir(root)
	for _, e := range entries {
		dir := filepath.Join(root, e.Name())
		s, err := readState(dir)
		isOwn := s.Cluster == n.cfg.Place.Cluster && s.Node == n.cfg.Place.Node
		if err == nil && isOwn && n.imageDir(s.ID) == dir && tree.ValidVolumeName(s.Volume) {
			images = append(images, s)
		}
	}
	return images
}

var errNoStore = errors.New("the node's store is not open yet")

// claimFolder creates the folder of a new image. If the image exists after all, because the store's disk was mounted
// late, it loads its state instead. A folder that belongs to another node is moved aside.
func (w *imageLoop) claimFolder() error {
	if !store.Exists(w.node.cfg.Place.Store) {
		return errNoStore
	}
	dir := w.device.Dir
	found, err := readState(dir)
	if err == nil && found.Cluster == w.state.Cluster && found.Node == w.state.Node && found.VolumeID == w.state.VolumeID {
		found.Minor, w.hasFolder = w.state.Minor, true
		return w.saveState(func(s *imageState) { *s = found })
	}
	if w.device.ImageSize() > 0 {
		aside, err := os.MkdirTemp(filepath.Dir(dir), filepath.Base(dir)+".other")
		if err != nil {
			return err
		}
		if err := os.Rename(dir, filepath.Join(aside, "mirror")); err != nil {
			return err
		}
		w.log.Warn("moved an image aside that belongs to another node, or has a damaged state", "folder", aside)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	err = errors.Join(linux.SyncDir(w.node.cfg.Place.Store), linux.SyncDir(filepath.Dir(dir)), w.node.kernel.writeState(dir, w.state))
	w.hasFolder = err == nil
	return err
}

func writeState(dir string, s imageState) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, stateFile)
	if err = linux.WriteFileDurably(path, text, 0o600); err != nil && linux.OverwriteInPlace(path, text) == nil {
		return nil // the disk is full
	}
	return err
}

// saveState changes the state of the image durably. After an error, the state is unchanged.
func (w *imageLoop) saveState(change func(*imageState)) error {
	next := w.state
	change(&next)
	if next == w.state {
		return nil
	}
	if err := w.node.kernel.writeState(w.device.Dir, next); err != nil {
		return err
	}
	w.state = next
	return nil
}
