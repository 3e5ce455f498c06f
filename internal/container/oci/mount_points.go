package oci

import (
	"os"
	"path"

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
