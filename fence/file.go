package fence

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
)

// lockRetryInterval is how long a process waits before it tries to take the lock again. Polling is
// needed because the kernel has no lock that is released when its holder exits and that also supports a
// timeout.
const lockRetryInterval = 5 * time.Millisecond

// File is a Store in a file, for processes on one machine. A new token is written to a temporary file,
// which is synced and then renamed. File locks path + ".lock", and the lock is released when the process
// that holds it exits. Do not use File on a network file system, where such locks are not reliable.
type File struct{ path string }

// NewFile returns a store in the file path. The file need not exist, but its folder must. It should
// be next to the data that it protects.
func NewFile(path string) *File { return &File{path: path} }

// Load implements Store.
func (f *File) Load(context.Context) (Token, error) {
	data, err := os.ReadFile(f.path)
	if errors.Is(err, fs.ErrNotExist) {
		return Token{}, nil
	}
	if err != nil {
		return Token{}, err
	}
	t, err := Parse(strings.TrimSuffix(string(data), "\n"))
	if err != nil {
		return Token{}, fmt.Errorf("%s is spoilt: %w", f.path, err)
	}
	return t, nil
}

// Swap implements Store.
func (f *File) Swap(ctx context.Context, old, next Token) (swapped bool, err error) {
	err = f.withLock(ctx, func() error {
		kept, err := f.Load(ctx)
		if err != nil || kept != old {
			return err
		}
		swapped = true
		return f.writeToken(next)
	})
	return swapped && err == nil, err
}

// Do checks the token and calls act in one atomic step: while act runs, every other Do on this file
// waits, even in other processes. If the token is refused, Do returns a *StaleError without calling act.
func (f *File) Do(ctx context.Context, t Token, act func() error) error {
	return f.withLock(ctx, func() error {
		newest, err := f.Load(ctx)
		switch {
		case err != nil:
			return fmt.Errorf("cannot check a fencing token: %w", err)
		case newest.Newer(t):
			return &StaleError{Token: t, Newest: newest}
		case newest != t:
			if err := f.writeToken(t); err != nil {
				return fmt.Errorf("cannot remember a fencing token: %w", err)
			}
		}
		return act()
	})
}

// withLock calls do while holding the file lock. If the process exits, the kernel releases the lock.
func (f *File) withLock(ctx context.Context, do func() error) error {
	lock, err := os.OpenFile(f.path+".lock", os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return err
	}
	defer lock.Close() // releases the lock
	for {
		err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		switch {
		case err == nil:
			return do()
		case !errors.Is(err, syscall.EWOULDBLOCK) && !errors.Is(err, syscall.EINTR):
			return fmt.Errorf("cannot lock %s: %w", lock.Name(), err)
		}
		select {
		case <-time.After(lockRetryInterval):
		case <-ctx.Done():
			return fmt.Errorf("cannot lock %s: %w", lock.Name(), ctx.Err())
		}
	}
}

// writeToken stores the token durably.
func (f *File) writeToken(t Token) error {
	return linux.WriteFileDurably(f.path, []byte(t.String()+"\n"), 0o644)
}
