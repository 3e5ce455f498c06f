package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
)

// processTimeout is how long a transfer waits for the processes that use a volume to exit.
const processTimeout = time.Minute

var errInUse = errors.New("a process uses the volume")

// checkUnused returns nil only if it is certain that no process of this node uses a volume.
func (m *Manager) checkUnused(ctx context.Context, name string) error {
	paths, err := m.cfg.InUse(ctx)
	if err != nil {
		return fmt.Errorf("cannot list the node's processes: %w", err)
	}
	if slices.ContainsFunc(paths, func(path string) bool { return nameOfPath(path) == name }) {
		return errInUse
	}
	return nil
}

// retryFor calls try until it succeeds, at first very often. It returns the last error if the time is up.
func retryFor(ctx context.Context, limit time.Duration, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for pause := time.Millisecond; ; pause = min(2*pause, 100*time.Millisecond) {
		err := try(ctx)
		if err == nil || !wait.Sleep(ctx, pause) {
			return err
		}
	}
}

// waitUnused waits until no process of this node uses a volume.
func (m *Manager) waitUnused(ctx context.Context, name string) error {
	err := retryFor(ctx, processTimeout, func(ctx context.Context) error { return m.checkUnused(ctx, name) })
	if err != nil {
		return fmt.Errorf("gave up waiting for %s: %w", name, err)
	}
	return nil
}

// holdInstalled keeps workers from starting on the installed copy of a volume, if there is one, until release is called.
// It waits up to limit for the lock.
func (m *Manager) holdInstalled(ctx context.Context, name string, limit time.Duration) (release func(), err error) {
	err = retryFor(ctx, limit, func(context.Context) error {
		release, err = lockCopy(homeDir(m.cfg.Place.Store, name), unix.LOCK_EX)
		if errors.Is(err, fs.ErrNotExist) {
			release = func() {}
			return nil
		}
		return err
	})
	return release, err
}
