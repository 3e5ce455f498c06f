package oci

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/container/firstcontent"
	"github.com/selfware/selfware/internal/container/layout"
)

// createScratchFolders prepares the container's scratch folders and scratch files, and returns the mounts that they need.
func (b *Bundle) createScratchFolders(s *Start) (mounts []Mount, _ error) {
	for i, path := range s.Container.Scratch {
		content, mode := "", fs.ModeSticky|0o777
		if at := slices.IndexFunc(s.Container.ScratchContent, func(m Mount) bool { return m.Path == path }); at >= 0 {
			// The sticky bit would keep a program that changes its user from replacing the files.
			content, mode = s.Container.ScratchContent[at].Source, 0o777
		}
		own := Mount{Source: b.layerPath("scratch-" + strconv.Itoa(i)), Path: path, isScratch: true}
		if info, err := os.Lstat(content); err == nil && info.Mode().IsRegular() {
			if err := copyScratchFile(content, own.Source, s.Process.User); err != nil {
				return nil, fmt.Errorf("cannot give the scratch file %s its content: %w", path, err)
			}
			mounts = append(mounts, own)
			continue
		}
		root, folder := b.layerPath(rootFolder), path
		if !s.showsFolderOfImage(path) {
			root, folder = own.Source, "/"
			if err := makeContainerFolder(root, mode); err != nil {
				return nil, err
			}
			mounts = append(mounts, own)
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

// copyScratchFile makes target a writable copy of a shipped file. A side file stays empty, because it may be mounted beside
// a database.
func copyScratchFile(source, target string, user User) error {
	access := firstcontent.Access{Owner: user.ownerOnMachine()}
	if firstcontent.IsStrayFile(source) {
		return firstcontent.CreateEmptyFile(target, access)
	}
	return firstcontent.Copy(source, target, access)
}

func (u User) ownerOnMachine() firstcontent.Owner {
	return firstcontent.Owner{UID: int(layout.FirstID + u.UID), GID: int(layout.FirstID + u.GID)}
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
	return firstcontent.CopyOver(content, pathOfOpenFile(dir), user.ownerOnMachine())
}
