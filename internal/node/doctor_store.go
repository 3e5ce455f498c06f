package node

import (
	"os"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/storage/store/host"
)

// storeCheck is the name of doctor's check of the store.
const storeCheck = "store"

// examineStore returns doctor's findings about the store of the node in dataDir. fault is why the store could not be
// started, or "". A node that has never needed a store, and has no --store, gets no finding.
func examineStore(dataDir string, s Settings, fault string) []doctor.Finding {
	dir := s.storeDir(dataDir)
	if fault == "" && s.Store == "" && !store.Exists(dir) {
		return nil
	}
	if fault != "" {
		return []doctor.Finding{doctor.Found(doctor.Act, storeCheck, "%s", fault)}
	}
	var fs unix.Statfs_t
	if err := unix.Statfs(host.NearestExisting(dir), &fs); err != nil {
		return []doctor.Finding{doctor.Found(doctor.Act, storeCheck, "cannot examine %s: %v", dir, err)}
	}
	disk := storeDisk{
		dir: dir, kind: uint32(fs.Type), noExec: fs.Flags&unix.ST_NOEXEC != 0, readOnly: fs.Flags&unix.ST_RDONLY != 0,
		hasVolumes: host.HasVolumes(dir), isTemporary: os.Getenv(host.EnvTemporary) != "",
		Disk: store.DiskOf(&fs),
	}
	return disk.findings()
}

// storeDisk describes the file system that holds a store.
type storeDisk struct {
	store.Disk
	dir              string
	kind             uint32 // f_type of statfs(2)
	noExec, readOnly bool
	hasVolumes       bool
	isTemporary      bool // the node belongs to `dev`
}

func (d storeDisk) findings() (all []doctor.Finding) {
	const moveIt = "stop the node, move that folder to a local disk, and repeat the node's init or join command with --store DIR"
	add := func(level doctor.Level, text, remedy string) {
		all = append(all, doctor.Found(level, storeCheck, "%s %s", d.dir, text).Mend("%s", remedy))
	}
	forVolumes := doctor.Watch
	if d.hasVolumes {
		forVolumes = doctor.Act
	}
	switch {
	case d.isTemporary:
	case d.kind == unix.NFS_SUPER_MAGIC:
		add(forVolumes, "is on NFS, and volumes need a local disk", moveIt)
	case d.kind == unix.TMPFS_MAGIC || d.kind == unix.RAMFS_MAGIC:
		add(forVolumes, "is in memory (tmpfs), and volumes need a disk", moveIt)
	case d.kind == unix.OVERLAYFS_SUPER_MAGIC && d.hasVolumes:
		add(doctor.Watch, "is on an overlay file system: its volumes are lost when the container is removed", "mount a volume of the container there")
	}
	if d.readOnly {
		add(doctor.Act, "is on a file system that is mounted read-only", "look for disk errors: dmesg")
	}
	if d.noExec {
		add(doctor.Watch, "is on a file system that is mounted noexec, so shipped programs cannot run", moveIt)
	}
	if d.Usable() <= 0 {
		add(doctor.Watch, "has too little free space or too few inodes, so the node takes no more files or volumes", "free up space on its file system")
	}
	if len(all) == 0 {
		all = append(all, doctor.Found(doctor.OK, storeCheck, "%s has room for %s", d.dir, textutil.Bytes(d.Usable())))
	}
	return all
}
