package volumes

import (
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/selfware/selfware/internal/base/linux"
)

// writeAndSync calls write. If w is a file or a disk, it then waits until the data is saved, because only that reveals a
// write that has failed in the background.
func writeAndSync(w io.Writer, write func(io.Writer) error) error {
	f, isFile := w.(*os.File)
	if !isFile {
		return write(w)
	}
	if info, err := f.Stat(); err == nil && !info.Mode().IsRegular() && info.Mode().Type() != fs.ModeDevice {
		return write(w)
	}
	if err := write(&linux.WritebackFile{File: f}); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return fmt.Errorf("cannot save the archive: %w", err)
	}
	return nil
}
