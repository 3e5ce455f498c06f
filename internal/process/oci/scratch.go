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

	"github.com/selfware/selfware/internal/process/firstcontent"
	"github.com/selfware/selfware/internal/wire/layout"
)

// createScratchFolders prepares the container's scratch folders and scratch files, and returns the mounts that they need.
func (b *Bundle) createScratchFolders(s *Start) (mounts []Mount, _ error) {
	for i, path := range s.listWritablePaths() {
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
		if wanted := s.Container.EmptyScratch[path]; wanted.InMemory {
			own.Source, own.ReadOnly = b.memoryPath(tmpfsPrefix+strconv.Itoa(i)), wanted.ReadOnly
		}
		var err error
		switch {
		case !s.showsFolderOfImage(path):
			root, folder = own.Source, "/"
			err = s.makeScratchFolder(own, mode)
			mounts = append(mounts, own)
		case s.Container.ReadOnly: // the folder stays writable if it is a mount of its own
			own.Source, err = resolveInRoot(root, path)
			mounts = append(mounts, own)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot create the scratch folder %s: %w", path, err)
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

// listWritablePaths returns the scratch paths. A read-only container also gets the volumes of its image at which it has no mount,
// because Docker gives it anonymous volumes there.
func (s *Start) listWritablePaths() []string {
	c := s.Container
	if !c.ReadOnly {
		return c.Scratch
	}
	writable := slices.Clone(c.Scratch)
	for _, path := range s.Image.Volumes {
		covers := func(outer string) bool { return strings.HasPrefix(path+"/", outer+"/") }
		isMounted := slices.ContainsFunc(c.Mounts, func(m Mount) bool { return covers(m.Path) })
		if !isMounted && !slices.ContainsFunc(writable, covers) && !slices.ContainsFunc([]string{"/proc", "/sys", "/dev", SecretsPath}, covers) {
			writable = append(writable, path)
		}
	}
	return writable
}

// resolveInRoot returns the path on the machine of a folder in the container. No link of the image can lead it out of root.
func resolveInRoot(root, folder string) (string, error) {
	dir, err := openInRoot(root, folder, unix.O_PATH|unix.O_DIRECTORY)
	if err != nil {
		return "", err
	}
	defer dir.Close()
	return os.Readlink(pathOfOpenFile(dir))
}

// makeScratchFolder creates the source of m. It belongs to root and has defaultMode, unless it is in EmptyScratch.
func (s *Start) makeScratchFolder(m Mount, defaultMode fs.FileMode) error {
	wanted, isEmpty := s.Container.EmptyScratch[m.Path]
	if wanted.InMemory { // an attempt that found the disk full may have left the mount point
		_ = unix.Rmdir(m.Source)
	}
	if err := makeContainerFolder(m.Source, defaultMode); err != nil || !isEmpty {
		return err
	}
	if wanted.InMemory {
		if err := mountTmpfs(m.Source, wanted); err != nil {
			return err
		}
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
