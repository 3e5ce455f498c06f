package lab

import (
	"io/fs"
	"os"
	"path/filepath"
)

// MakeFoldersWritable lets a test delete dir, which may contain the store of a stopped node. A store makes its shipped
// folders read-only, and only root can delete the files in those.
func MakeFoldersWritable(dir string) {
	if os.Geteuid() == 0 {
		return
	}
	// A folder that cannot be changed makes the deletion fail, which reports it.
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil
		}
		if info, err := entry.Info(); err == nil && info.Mode()&0o200 == 0 {
			_ = os.Chmod(path, info.Mode()|0o200)
		}
		return nil
	})
}
