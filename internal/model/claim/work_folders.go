package claim

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"path/filepath"
)

// WorkFolderStore is a Store that can give a program writable paths inside its shipped files.
type WorkFolderStore interface {
	// PrepareWorkFolder creates f.ProgramFolder, and gives its scratch folders to a user. With keep, it leaves a work
	// folder that exists. It also copies shipped content into the volumes that have no files.
	PrepareWorkFolder(ctx context.Context, f *Folders, keep bool, uid, gid int) error
	// RemoveUnusedWorkFolders removes all work folders but those of some children. children returns their paths. A child
	// must be listed there before PrepareWorkFolder is called for it.
	RemoveUnusedWorkFolders(children func() []string) error
}

// WorkFolderName returns the name of a child's folder in Folders.WorkDir. The path of a child may be too long for that.
func WorkFolderName(child string) string {
	sum := sha256.Sum256([]byte(child))
	return hex.EncodeToString(sum[:16])
}

// ProgramFolder returns the folder in which the program finds its shipped files: its work folder, or else Files.
func (f *Folders) ProgramFolder() string {
	if f.WorkDir == "" {
		return f.Files
	}
	return filepath.Join(f.WorkDir, WorkFolderName(f.Child), "files")
}

// ScratchFolder returns the folder that contains the scratch folders. WorkDir must be set.
func (f *Folders) ScratchFolder() string {
	return filepath.Join(f.WorkDir, WorkFolderName(f.Child), "scratch")
}
