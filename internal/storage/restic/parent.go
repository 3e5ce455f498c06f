package restic

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"
)

// checkParentFolder returns an error if the repository is a folder whose parent is missing. restic would create that parent,
// and so put the backups on the wrong disk if theirs is not mounted. Other kinds of repositories do not show their folders.
func (c Client) checkParentFolder(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, shortPatience.limit)
	defer cancel()
	var parent, where string
	switch folder := strings.TrimPrefix(c.Address, "local:"); {
	case strings.HasPrefix(c.Address, "sftp:"):
		parent, where = path.Dir(path.Clean(sftpFolder(c.Address))), " on the server"
		err = c.statOverSFTP(ctx, parent)
	case folder != c.Address || path.IsAbs(folder):
		parent = path.Dir(path.Join("/", folder)) // restic runs in /
		err = statLocally(ctx, parent)
	}
	switch {
	case errors.Is(err, errNoFolder):
		return fmt.Errorf("the folder %s does not exist%s; mount its disk, or create that folder", parent, where)
	case err != nil:
		return fmt.Errorf("cannot check the folder %s%s: %w", parent, where, err)
	}
	return nil
}

var errNoFolder = errors.New("no such folder")

// statLocally returns errNoFolder if this machine lacks a path. It returns even if the server of a mount is gone.
func statLocally(ctx context.Context, name string) error {
	result := make(chan error, 1)
	go func() {
		_, err := os.Stat(name)
		result <- err
	}()
	select {
	case err := <-result:
		if errors.Is(err, fs.ErrNotExist) {
			return errNoFolder
		}
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
