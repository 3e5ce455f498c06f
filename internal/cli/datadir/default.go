package datadir

import (
	"os"
	"path/filepath"
)

// Exists reports whether a folder is a data dir, even a damaged one.
func Exists(dir string) bool {
	_, noSettings := os.Stat(filepath.Join(dir, "node.json"))
	_, noLog := os.Stat(filepath.Join(dir, "raft"))
	return noSettings == nil || noLog == nil
}

// Default is the data dir of a node that was installed in the usual way.
const Default = "/var/lib/selfware"
