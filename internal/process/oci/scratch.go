package oci

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/model/layout"
	"github.com/selfware/selfware/internal/process/firstcontent"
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
			if err := s.makeScratchFolder(own, mode); err != nil {
				return nil, fmt.Errorf("cannot create the scratch folder %s: %w", path, err)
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

// makeScratchFolder creates the source of m. It belongs to root and has defaultMode, unless it is in EmptyScratch.
func (s *Start) makeScratchFolder(m Mount, defaultMode fs.FileMode) error {
	wanted, isEmpty := s.Container.EmptyScratch[m.Path]
	if err := makeContainerFolder(m.Source, defaultMode); err != nil || !isEmpty {
		return err
	}
	model := m.Source
	if ofImage := s.openFolderOutsideMounts(m.Path); ofImage != nil {
		defer ofImage.Close()
		model = pathOfOpenFile(ofImage)
	}
	var st unix.Stat_t
	if err := unix.Stat(model, &st); err != nil {
		return err
	}
	uid := cmp.Or(wanted.UID, new(int(st.Uid)-layout.FirstID))
	gid := cmp.Or(wanted.GID, new(int(st.Gid)-layout.FirstID))
	mode := cmp.Or(wanted.Mode, new(int(st.Mode&0o7777)))
	return errors.Join(os.Chown(m.Source, layout.FirstID+*uid, layout.FirstID+*gid), unix.Chmod(m.Source, uint32(*mode)))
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
	for empty := range s.Container.EmptyScratch { // order-free: any match gives the same result
		if strings.HasPrefix(path+"/", empty+"/") {
			return false
		}
	}
	existing := s.openFolderOutsideMounts(path)
	if existing != nil {
		existing.Close()
	}
	return existing != nil
}

// openFolderOutsideMounts opens a folder of the image. It returns nil if there is none, or if a volume or a mount hides it.
func (s *Start) openFolderOutsideMounts(path string) *os.File {
	if slices.ContainsFunc(s.Container.Mounts, func(m Mount) bool { return strings.HasPrefix(path, m.Path+"/") }) {
		return nil
	}
	return s.Image.OpenFolder(path)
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
