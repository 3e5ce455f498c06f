package oci

import (
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/container/firstcontent"
	"github.com/selfware/selfware/internal/container/layout"
)

// createScratchFolders prepares the container's scratch folders, and returns the mounts that they need.
func (b *Bundle) createScratchFolders(s *Start) (mounts []Mount, _ error) {
	for i, path := range s.Container.Scratch {
		content, mode := "", fs.ModeSticky|0o777
		if at := slices.IndexFunc(s.Container.ScratchContent, func(m Mount) bool { return m.Path == path }); at >= 0 {
			// The sticky bit would keep a program that changes its user from replacing the files.
			content, mode = s.Container.ScratchContent[at].Source, 0o777
		}
		root, folder := b.layerPath(rootFolder), path
		if !s.showsFolderOfImage(path) {
			root, folder = b.layerPath("scratch-"+strconv.Itoa(i)), "/"
			if err := makeContainerFolder(root, mode); err != nil {
				return nil, err
			}
			mounts = append(mounts, Mount{Source: root, Path: path})
		}
		if content == "" {
			continue
		}
		if err := copyIntoRoot(content, root, folder, s.Process.User); err != nil {
			return nil, fmt.Errorf("cannot give the scratch folder %s its first content: %w", path, err)
		}
	}
	return mounts, nil
}

// showsFolderOfImage reports whether the container sees a folder of its image at path. The overlay makes it writable.
func (s *Start) showsFolderOfImage(path string) bool {
	existing := s.Image.OpenFolder(path)
	if existing == nil {
		return false
	}
	existing.Close()
	return !slices.ContainsFunc(s.Container.Mounts, func(m Mount) bool { return strings.HasPrefix(path, m.Path+"/") })
}

// copyIntoRoot copies first content into a folder, whose path is resolved as if root were the root of the file system.
func copyIntoRoot(content, root, folder string, user User) error {
	dir, err := openInRoot(root, folder, unix.O_PATH|unix.O_DIRECTORY)
	if err != nil {
		return err
	}
	defer dir.Close()
	writer := firstcontent.Owner{UID: int(layout.FirstID + user.UID), GID: int(layout.FirstID + user.GID)}
	return firstcontent.CopyOver(content, pathOfOpenFile(dir), writer)
}
