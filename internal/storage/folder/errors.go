package folder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

var (
	// ErrTooLarge means that a folder or its manifest exceeds a limit.
	ErrTooLarge = errors.New("the folder is too large")
	// ErrNewerFormat means that a later version of selfware wrote a manifest or a stream.
	ErrNewerFormat = errors.New("the format is from a newer version of selfware")
	// ErrBadStream means that a stream of blocks is malformed, or that a block does not match the manifest.
	ErrBadStream = errors.New("invalid stream of blocks")
	// ErrUnknownBlock means that a block was requested which the manifest does not have.
	ErrUnknownBlock = errors.New("the manifest has no such block")
	// ErrIncomplete means that Finish was called while blocks were missing.
	ErrIncomplete = errors.New("the folder is incomplete")
)

// ChangedError means that a file on disk no longer matches the manifest.
type ChangedError struct {
	// Path is the file's path in the manifest.
	Path string
}

func (e *ChangedError) Error() string {
	return fmt.Sprintf("the file %q has changed since the folder was scanned", e.Path)
}

// IsNoSpace reports whether an error was caused by a full disk or an exhausted quota.
func IsNoSpace(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// fileError describes a failed operation, and returns nil if err is nil. It drops the file names that package os
// puts in its errors, because those are not quoted and may contain control characters.
func fileError(verb, path string, err error) error {
	if err == nil {
		return nil
	}
	if inner, ok := errors.AsType[*fs.PathError](err); ok {
		return fileError(verb, path, inner.Err)
	}
	if inner, ok := errors.AsType[*os.LinkError](err); ok {
		return fileError(verb, path, inner.Err)
	}
	return fmt.Errorf("cannot %s %q: %w", verb, path, err)
}
