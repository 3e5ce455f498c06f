package volume

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
)

// This file handles what lets a program run with more rights than its caller: setuid and setgid bits, and capabilities.

const setIDBits = unix.S_ISUID | unix.S_ISGID

// dropPrivileges takes the privileges from an entry that comes from an archive or from a worker node. Otherwise whoever may
// import into one tree, or controls one worker node, could run programs as any user.
func dropPrivileges(e *folder.Entry) {
	if e.Kind != folder.Dir {
		e.Mode &^= setIDBits
	}
	e.Xattrs = slices.DeleteFunc(e.Xattrs, func(x folder.Xattr) bool { return x.Name == capabilityXattr })
}

// privileges is what a file had before a change of its owner cleared it.
type privileges struct {
	Owner      owner  `json:"owner"`
	Mode       uint32 `json:"mode"`
	Capability []byte `json:"capability,omitempty"`
	// Digest covers the content, the permissions, the number of names and the other extended attributes.
	Digest []byte `json:"digest"`
}

func hasPrivileges(e *foundEntry) bool {
	if e.stat.Mode&unix.S_IFMT != unix.S_IFREG {
		return false
	}
	size, _ := unix.Lgetxattr(pathInOpenFolder(e.at, e.name), capabilityXattr, nil)
	return size > 0 || e.stat.Mode&setIDBits != 0
}

func readPrivileges(e *foundEntry) (privileges, error) {
	f, err := e.open()
	if err != nil {
		return privileges{}, err
	}
	defer f.Close()
	return privilegesOf(f)
}

func privilegesOf(f *os.File) (privileges, error) {
	var st unix.Stat_t
	if err := unix.Fstat(int(f.Fd()), &st); err != nil || st.Mode&unix.S_IFMT != unix.S_IFREG {
		return privileges{}, err
	}
	xattrs, err := readXattrs(int(f.Fd()))
	if err != nil {
		return privileges{}, err
	}
	p, digest := privileges{Owner: ownerOf(&st), Mode: st.Mode & 0o7777}, sha256.New()
	for _, x := range xattrs {
		if x.Name == capabilityXattr {
			p.Capability = x.Value
		} else {
			fmt.Fprintf(digest, "%q %q ", x.Name, x.Value)
		}
	}
	fmt.Fprintln(digest, p.Mode&^setIDBits, st.Nlink) // a new name could be where others can reach it
	_, err = io.Copy(digest, f)
	p.Digest = digest.Sum(nil)
	return p, err
}

// restoreIfUnchanged gives the privileges back to a file that has its owner again. It does nothing if the user who had the
// file meanwhile has changed it, or may still have it open for writing.
func (p privileges) restoreIfUnchanged(e *foundEntry) error {
	if e.stat.Mode&unix.S_IFMT != unix.S_IFREG {
		return nil
	}
	f, err := e.open()
	if err != nil {
		return err
	}
	defer f.Close()
	if !hasNoWriter(f) {
		return nil
	}
	now, err := privilegesOf(f)
	if err != nil || now.Owner != p.Owner || !bytes.Equal(now.Digest, p.Digest) {
		return err
	}
	if err := unix.Fchmod(int(f.Fd()), p.Mode); err != nil || p.Capability == nil {
		return err
	}
	return unix.Fsetxattr(int(f.Fd()), capabilityXattr, p.Capability, 0)
}
