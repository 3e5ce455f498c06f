package host

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/claim"
)

// CheckImages implements claim.Store.
func (h *Host) CheckImages() error {
	if h.keepsImages.Load() {
		return nil
	}
	can, err := folder.CanSetOwners(NearestExisting(h.cfg.Dir))
	if folder.IsNoSpace(err) {
		return nil // an image that is here has its owners, so its containers can start
	}
	if err == nil && !can {
		return fmt.Errorf("it may not give the files in %s to the users of containers", h.cfg.Dir)
	}
	h.keepsImages.Store(can)
	return err
}

// ContainersDir implements claim.Store.
func (h *Host) ContainersDir() string { return filepath.Join(h.cfg.Dir, "containers") }

// PrepareForContainer implements claim.Store.
func (h *Host) PrepareForContainer(v claim.Volume, content *os.File, uid, gid int) error {
	use := useOfVolume(v, uid, gid)
	use.Content = content
	return volume.PrepareForUse(v.Path, use)
}
