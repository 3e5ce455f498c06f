package claim

import (
	"crypto/sha256"
	"encoding/hex"
	"path/filepath"
)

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
