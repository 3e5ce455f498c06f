package keeper

import (
	"os"
	"strconv"

	"github.com/selfware/selfware/internal/base/linux"
)

// writePIDFile writes a pid to a file in the run folder. If it cannot, it removes the file, because the old pid may
// come to belong to another process.
func (k *Keeper) writePIDFile(name string, pid int) {
	path, text := k.cfg.runPath(name), []byte(strconv.Itoa(pid)+"\n")
	temp := path + linux.UnfinishedSuffix
	err := os.WriteFile(temp, text, 0o644)
	if err == nil {
		err = os.Rename(temp, path)
	}
	if err == nil {
		return
	}
	os.Remove(temp)
	// On a full disk, removing the old file is no sure way to make room: a reader may have it open, or another
	// program may take the room first.
	if linux.OverwriteInPlace(path, text) != nil {
		os.Remove(path)
		k.log.Warn("cannot write a pid file", "file", path, "err", err)
	}
}
