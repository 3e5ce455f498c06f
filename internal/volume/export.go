package volume

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/folder"
	"github.com/selfware/selfware/tree"
)

// serveExport sends a tar archive of a volume that no process uses.
func (m *Manager) serveExport(w http.ResponseWriter, r request) error {
	if !tree.ValidVolumeName(r.volume) {
		return fmt.Errorf("%q is not the name of a volume", r.volume)
	}
	if _, err := m.waitInstalled(r.Context(), r.volume, r.generation); err != nil {
		return err
	}
	release, err := m.holdInstalled(r.Context(), r.volume, time.Second) // a start takes the lock for a moment
	if err != nil {
		return fmt.Errorf("cannot export %s: %w", r.volume, err)
	}
	release = sync.OnceFunc(release)
	defer release()
	if err := m.checkUnused(r.Context(), r.volume); err != nil {
		return fmt.Errorf("cannot export %s: %w; stop its worker first", r.volume, err)
	}
	root, err := os.OpenRoot(Path(m.cfg.Place.Store, r.volume))
	if err != nil {
		return err
	}
	defer root.Close()
	if _, err := m.cfg.Place.installedStamp(r.volume, r.generation); err != nil { // replaced before the lock was taken
		return err
	}
	sendFrames(r.Context(), w, func(out io.Writer) error {
		defer release() // before the reader sees the end, so that a start which follows the export does not wait
		return pack(r.Context(), root, out)
	})
	return nil
}

// waitInstalled returns the stamp of a generation of a volume. It waits if that generation is about to be installed.
func (m *Manager) waitInstalled(ctx context.Context, name string, generation uint64) (s stamp, err error) {
	_ = retryFor(ctx, planTimeout, func(context.Context) error {
		s, err = m.cfg.Place.currentStamp(name, generation, m.recordedMark(name, generation))
		if FindingOf(err) == Installing {
			return err
		}
		return nil
	})
	return s, err
}

// packer writes a folder as a tar archive.
type packer struct {
	ctx  context.Context
	root *os.Root
	out  *tar.Writer
	// linked has the first name of each file with several names.
	linked map[inode]string
	buffer []byte
}

// pack writes a folder as a tar archive, without its devices, sockets and pipes.
func pack(ctx context.Context, root *os.Root, w io.Writer) error {
	p := &packer{ctx: ctx, root: root, out: tar.NewWriter(w), linked: map[inode]string{}, buffer: make([]byte, folder.BlockSize)}
	if err := p.writeTree("."); err != nil {
		return err
	}
	return p.out.Close()
}

func (p *packer) writeTree(name string) error {
	children, err := p.writeEntry(name)
	if err := cmp.Or(err, p.ctx.Err()); err != nil {
		return fmt.Errorf("cannot export %q: %w", name, withoutPath(err))
	}
	slices.Sort(children)
	for _, child := range children {
		if err := p.writeTree(path.Join(name, child)); err != nil {
			return err
		}
	}
	return nil
}

// writeEntry writes one entry. For a folder, it returns the names in it.
func (p *packer) writeEntry(name string) (children []string, err error) {
	info, err := p.root.Lstat(name)
	if err != nil || info.Mode().Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 {
		return nil, err
	}
	st := statOf(info)
	h := &tar.Header{Format: tar.FormatPAX, Name: name, Mode: int64(st.Mode & 0o7777), Uid: int(st.Uid), Gid: int(st.Gid), ModTime: info.ModTime()}
	file := inode{st.Dev, st.Ino}
	if first, seen := p.linked[file]; seen {
		h.Typeflag, h.Linkname = tar.TypeLink, first
		return nil, p.out.WriteHeader(h)
	}
	if st.Nlink > 1 && !info.IsDir() {
		p.linked[file] = name
	}
	if info.Mode().Type() == fs.ModeSymlink {
		h.Typeflag = tar.TypeSymlink
		h.Linkname, err = p.root.Readlink(name)
		if err != nil {
			return nil, err
		}
		return nil, p.out.WriteHeader(h)
	}
	f, err := p.root.OpenFile(name, os.O_RDONLY|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	xattrs, err := readXattrs(int(f.Fd()))
	if err != nil {
		return nil, err
	}
	h.PAXRecords = map[string]string{}
	for _, x := range xattrs {
		h.PAXRecords[xattrRecord+x.Name] = string(x.Value)
	}
	if info.IsDir() {
		h.Typeflag, h.Name = tar.TypeDir, name+"/"
		children, err = f.Readdirnames(0)
		return children, cmp.Or(err, p.out.WriteHeader(h))
	}
	h.Typeflag, h.Size = tar.TypeReg, info.Size()
	if err := p.out.WriteHeader(h); err != nil {
		return nil, err
	}
	_, err = io.CopyBuffer(p.out, struct{ io.Reader }{f}, p.buffer) // without WriteTo, which allocates a buffer
	return nil, cmp.Or(err, p.out.Flush())
}
