package oci

import (
	"os"
	"path"
	"strings"

	"golang.org/x/sys/unix"
)

// addPointsInReadOnlyVolumes creates the mount points directly inside read-only volumes, which the runtime cannot do. Shipped
// folders have theirs already. Errors are ignored, because the runtime reports a missing mount point.
func addPointsInReadOnlyVolumes(mounts []Mount) {
	for _, outer := range mounts {
		for _, inner := range mounts {
			if outer.IsVolume && outer.ReadOnly && path.Dir(inner.Path) == outer.Path {
				addPointIn(outer.Source, inner)
			}
		}
	}
}

// addPointIn follows no link in dir, because other containers may write there.
func addPointIn(dir string, m Mount) {
	var parent unix.Stat_t
	source, err := os.Stat(m.Source)
	if err != nil || unix.Stat(dir, &parent) != nil {
		return
	}
	point := path.Join(dir, path.Base(m.Path))
	if source.IsDir() {
		err = unix.Mkdir(point, 0o755)
	} else {
		err = unix.Mknod(point, unix.S_IFREG|0o644, 0)
	}
	if err == nil {
		_ = unix.Lchown(point, int(parent.Uid), int(parent.Gid))
	}
}

// removeUnfitScratchPoints removes each empty mount point in a volume that is a folder where a scratch file belongs, or the
// other way round. An update or a rollback can change the one into the other, and the runtime could not mount it there.
// Errors are ignored, because the runtime reports a mount point that does not fit.
func removeUnfitScratchPoints(mounts []Mount) {
	for _, m := range mounts {
		if !m.isScratch {
			continue
		}
		var around Mount
		for _, other := range mounts {
			if strings.HasPrefix(m.Path, other.Path+"/") && len(other.Path) > len(around.Path) {
				around = other
			}
		}
		if around.IsVolume {
			removeUnfitPoint(around.Source, strings.TrimPrefix(m.Path, around.Path), m.Source)
		}
	}
}

// removeUnfitPoint removes the empty file or folder at point in a volume, if source is of the other kind.
func removeUnfitPoint(volume, point, source string) {
	mounted, err := os.Stat(source)
	if err != nil {
		return
	}
	parent, err := openInRoot(volume, path.Dir(point), unix.O_PATH|unix.O_DIRECTORY)
	if err != nil {
		return
	}
	defer parent.Close()
	at, name := int(parent.Fd()), path.Base(point)
	var st unix.Stat_t
	switch {
	case !mounted.IsDir():
		_ = unix.Unlinkat(at, name, unix.AT_REMOVEDIR) // it fails unless the point is an empty folder
	case unix.Fstatat(at, name, &st, unix.AT_SYMLINK_NOFOLLOW) == nil && st.Mode&unix.S_IFMT == unix.S_IFREG && st.Size == 0:
		_ = unix.Unlinkat(at, name, 0)
	}
}
