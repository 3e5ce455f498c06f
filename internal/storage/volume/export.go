package volume

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// serveExport sends a tar archive of a volume.
func (m *Manager) serveExport(w http.ResponseWriter, r request) error {
	if !tree.ValidVolumeName(r.volume) {
		return fmt.Errorf("%q is not the name of a volume", r.volume)
	}
	s, err := m.waitInstalled(r.Context(), r.volume, r.generation)
	if err != nil {
		return err
	}
	if maxPause, _ := time.ParseDuration(r.URL.Query().Get("max_pause")); maxPause > 0 {
		v := plan.Volume{Name: r.volume, ID: s.ID, Generation: r.generation}
		sendFrames(r.Context(), w, func(out io.Writer) error { return m.exportSnapshot(r.Context(), v, maxPause, out) })
		return nil
	}
	release, err := m.holdInstalled(r.Context(), r.volume, time.Second) // a start takes the lock for a moment
	if err != nil {
		return fmt.Errorf("cannot export %s: %w", r.volume, err)
	}
	release = sync.OnceFunc(release)
	defer release()
	if err := m.checkUnused(r.Context(), r.volume); err != nil {
		return fmt.Errorf("cannot export %s: %w; stop its worker first", r.volume, err)
	}
	data, err := os.Open(Path(m.cfg.Place.Store, r.volume))
	if err != nil {
		return err
	}
	defer data.Close()
	if _, err := m.cfg.Place.installedStamp(r.volume, r.generation); err != nil { // replaced before the lock was taken
		return err
	}
	sendFrames(r.Context(), w, func(out io.Writer) error {
		defer release() // before the reader sees the end, so that a start which follows the export does not wait
		return pack(r.Context(), data, out)
	})
	return nil
}

// waitInstalled returns the stamp of a generation of a volume. It waits if that generation is about to be installed.
func (m *Manager) waitInstalled(ctx context.Context, name string, generation uint64) (s stamp, err error) {
	_ = retryFor(ctx, planTimeout, func(context.Context) error {
		s, err = m.cfg.Place.currentStamp(name, generation, m.recordedMark(name, generation))
		if FindingOf(err) == Installing {
			return err
		}
		return nil
	})
	return s, err
}
