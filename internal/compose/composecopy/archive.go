package composecopy

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/compose/composedata"
)

// walkData visits the entries of a volume's folder, or its only file. name is the path inside the volume.
func walkData(v *composedata.Volume, visit func(path, name string, entry fs.DirEntry) error) error {
	top, err := filepath.EvalSymlinks(v.Path)
	if err != nil {
		return err
	}
	return filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Type()&fs.ModeSocket != 0 {
			return err
		}
		name, err := filepath.Rel(top, path)
		if v.IsFile {
			name = filepath.Base(top)
		}
		if err := cmp.Or(err, visit(path, name, entry)); err != nil {
			return err
		}
		if entry.IsDir() && slices.Contains(v.Excluded, name) { // it stays as a mount point
			return fs.SkipDir
		}
		return nil
	})
}

// checkReadable returns an error if this user cannot read all data of a volume.
func checkReadable(v *composedata.Volume) error {
	return walkData(v, func(path, _ string, entry fs.DirEntry) error {
		if !entry.Type().IsRegular() {
			return nil
		}
		if err := unix.Access(path, unix.R_OK); err != nil {
			return &fs.PathError{Op: "read", Path: path, Err: err}
		}
		return nil
	})
}

// writeArchive writes the data of a volume that is on this machine. Owners are numbers, which a container sees unchanged.
func writeArchive(ctx context.Context, v *composedata.Volume, w io.Writer) error {
	out, linked := tar.NewWriter(w), make(map[inode]string)
	err := walkData(v, func(path, name string, entry fs.DirEntry) error {
		return cmp.Or(ctx.Err(), writeEntry(out, path, name, entry, linked))
	})
	if err != nil {
		return explainReadError(err)
	}
	return out.Close()
}

type inode struct{ device, number uint64 }

// writeEntry writes one entry. linked has the first name of each file with several names.
func writeEntry(out *tar.Writer, path, name string, entry fs.DirEntry, linked map[inode]string) error {
	info, err := entry.Info()
	if err != nil {
		return err
	}
	target := ""
	if info.Mode()&fs.ModeSymlink != 0 {
		if target, err = os.Readlink(path); err != nil {
			return err
		}
	}
	h, err := tar.FileInfoHeader(info, target)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	h.Name, h.Format = name, tar.FormatPAX
	if st := info.Sys().(*syscall.Stat_t); info.Mode().IsRegular() && st.Nlink > 1 {
		file := inode{uint64(st.Dev), st.Ino}
		if first, isSeen := linked[file]; isSeen {
			h.Typeflag, h.Linkname, h.Size = tar.TypeLink, first, 0
		} else {
			linked[file] = name
		}
	}
	if err := out.WriteHeader(h); err != nil || h.Typeflag != tar.TypeReg {
		return err
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(out, f)
	if err := cmp.Or(err, out.Flush()); err != nil { // as when its size has changed
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}
