package host

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/claim"
)

// This file gives a program without an image writable paths inside its shipped files. The program runs in a work folder,
// which has a hard link to each shipped file, and a symbolic link at each writable path. That needs no privileges. Symbolic
// links to the shipped files would not do, because PHP, Ruby and Node.js look for a folder beside the real path of a file.
//
//	STORE/work/CHILD/files       the work folder; it gets this name when it is complete
//	STORE/work/CHILD/scratch/N   the scratch folders
//	STORE/work/CHILD.RANDOM      what is being deleted

const (
	workDir = "work"
	// Everybody may pass through the folders that lead to a work folder, but only the node may list them.
	passableMode fs.FileMode = 0o711
)

// workFolderLocks has a *sync.Mutex for each path of the form STORE/work/CHILD.
var workFolderLocks sync.Map

func lockWorkFolder(dir string) (unlock func()) {
	lock, _ := workFolderLocks.LoadOrStore(dir, new(sync.Mutex))
	lock.(*sync.Mutex).Lock()
	return lock.(*sync.Mutex).Unlock
}

// PrepareWorkFolder implements claim.Store.
func (h *Host) PrepareWorkFolder(ctx context.Context, f *claim.Folders, keep bool, uid, gid int) error {
	dir := filepath.Dir(f.ProgramFolder())
	defer lockWorkFolder(dir)()
	if ctx.Err() != nil { // the folder may belong to a later run
		return ctx.Err()
	}
	files, err := os.OpenRoot(f.Files)
	if err != nil {
		return err
	}
	defer files.Close()
	if _, err := os.Lstat(f.ProgramFolder()); err != nil || !keep {
		if err := buildWorkFolder(ctx, dir, f, files); err != nil {
			return err
		}
	}
	for i := range f.Scratch {
		if err := volume.GiveFolderToUser(scratchPath(f, i), uid, gid); err != nil {
			return err
		}
	}
	for _, v := range f.Volumes {
		if v.InFiles != "" {
			if err := volume.FillFromFiles(v.Path, useOfVolume(v, uid, gid)); err != nil {
				return fmt.Errorf("cannot copy %s into volume %s: %w", v.InFiles, v.Name, err)
			}
		}
	}
	return nil
}

func scratchPath(f *claim.Folders, i int) string {
	return filepath.Join(f.ScratchFolder(), strconv.Itoa(i))
}

// shippedContent returns what the shipped files have in a folder, or nil if they have no such folder or it is empty.
func shippedContent(files *os.Root, name string) fs.FS {
	if entries, err := fs.ReadDir(files.FS(), name); err != nil || len(entries) == 0 {
		return nil
	}
	content, _ := fs.Sub(files.FS(), name) // ReadDir has checked the name
	return content
}

// buildWorkFolder replaces dir by a work folder and scratch folders, which belong to the node's user.
func buildWorkFolder(ctx context.Context, dir string, f *claim.Folders, files *os.Root) error {
	if err := folder.RemoveAll(dir); err != nil {
		return err
	}
	for _, name := range []string{f.WorkDir, dir, f.ScratchFolder()} {
		if err := errors.Join(os.MkdirAll(name, passableMode), os.Chmod(name, passableMode)); err != nil {
			return err
		}
	}
	targets := make(map[string]string) // by writable path
	for i, name := range f.Scratch {
		targets[name] = scratchPath(f, i)
		err := os.Mkdir(targets[name], 0o700)
		if content := shippedContent(files, name); err == nil && content != nil {
			err = os.CopyFS(targets[name], content)
		}
		if err != nil {
			return fmt.Errorf("cannot create the scratch folder %s: %w", name, err)
		}
	}
	for _, v := range f.Volumes {
		if v.InFiles != "" {
			targets[v.InFiles] = v.Path
		}
	}
	building := f.ProgramFolder() + ".new"
	if err := linkFolder(ctx, f.Files, building, targets); err != nil {
		return err
	}
	return os.Rename(building, f.ProgramFolder())
}

// linkFolder creates to as a read-only folder with hard links to the files in from, which need not exist. In place of the
// relative paths in targets, it gets symbolic links to their values.
func linkFolder(ctx context.Context, from, to string, targets map[string]string) error {
	entries, err := os.ReadDir(from)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := errors.Join(ctx.Err(), os.Mkdir(to, 0o700)); err != nil {
		return err
	}
	below := make(map[string]map[string]string) // the targets below each subfolder
	for name, target := range targets {
		first, rest, isBelow := strings.Cut(name, "/")
		switch {
		case !isBelow:
			if err := os.Symlink(target, path.Join(to, name)); err != nil {
				return err
			}
		case below[first] == nil:
			below[first] = map[string]string{rest: target}
		default:
			below[first][rest] = target
		}
	}
	for _, e := range entries {
		switch name := e.Name(); {
		case targets[name] != "":
		case e.IsDir() && below[name] == nil:
			below[name] = map[string]string{}
		case e.IsDir():
		case below[name] != nil:
			return fmt.Errorf("a writable path leads through %s, which is a file or a symbolic link in its files", name)
		default:
			if err := os.Link(path.Join(from, name), path.Join(to, name)); err != nil {
				return err
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(below)) {
		if err := linkFolder(ctx, path.Join(from, name), path.Join(to, name), below[name]); err != nil {
			return err
		}
	}
	return os.Chmod(to, 0o555)
}

// RemoveUnusedWorkFolders implements claim.Store.
func (h *Host) RemoveUnusedWorkFolders(children func() []string) error {
	root := filepath.Join(h.cfg.Dir, workDir)
	entries, _ := os.ReadDir(root) // it does not exist until a child has needed it
	if len(entries) == 0 {
		return nil
	}
	findUsed := func() map[string]bool {
		used := make(map[string]bool)
		for _, child := range children() {
			used[claim.WorkFolderName(child)] = true
		}
		return used
	}
	var failures error
	used := findUsed()
	for _, e := range entries {
		if used[e.Name()] {
			continue
		}
		dir := filepath.Join(root, e.Name())
		if !strings.Contains(e.Name(), ".") { // renaming it first keeps the child's next start from waiting
			unlock, discarded := lockWorkFolder(dir), dir+"."+rand.Text()
			if !findUsed()[e.Name()] {
				_ = os.Rename(dir, discarded) // another call may have been faster
			}
			unlock()
			dir = discarded
		}
		failures = errors.Join(failures, folder.RemoveAll(dir))
	}
	return failures
}
