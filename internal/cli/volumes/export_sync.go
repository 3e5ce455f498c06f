package volumes

import (
	"fmt"
	"io"
	"io/fs"
	"os"
)

// writeAndSync calls write. If w is a file or a disk, it then waits until the data is saved, because only that reveals a
// write that has failed in the background.
func writeAndSync(w io.Writer, write func(io.Writer) error) error {
	f, isFile := w.(*os.File)
	if err := write(w); err != nil || !isFile {
		return err
	}
	info, err := f.Stat()
	if err == nil && (info.Mode().IsRegular() || info.Mode().Type() == fs.ModeDevice) {
		err = f.Sync()
	}
	if err != nil {
		return fmt.Errorf("cannot save the archive: %w", err)
	}
	return nil
}
