package keeper

import (
	"io"
	"os"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/memlock"
)

// The keeper must kill exclusive children in time even if the disk with its binary, or with swap,
// hangs. So it locks its memory, and so does the watcher.
//
// The binary is larger than the usual RLIMIT_MEMLOCK. Root is exempt from that limit. For other users
// the shipped units grant CAP_IPC_LOCK instead of a higher limit: the keeper needs the right again after
// each upgrade, and it can withhold a capability from its children, but not a hard limit.

// privateLockKey is an environment variable that the shipped units set. It says that the ambient
// CAP_IPC_LOCK is meant for the keeper and the watcher only.
const privateLockKey = "SELFWARE_PRIVATE_IPC_LOCK"

// memoryLock is what the keeper has been able to lock.
type memoryLock struct {
	current bool // the mappings that existed when lockMemory last ran
	future  bool // the mappings that are added later
}

// lockMemory locks the memory of the keeper, or logs that it cannot.
func (k *Keeper) lockMemory() {
	future, err := memlock.Lock()
	if err != nil {
		k.log.Warn("cannot lock the keeper's memory: if the disk hangs, an exclusive child may run twice; `selfware-node doctor` says how to allow it", "err", err)
	}
	k.locked = memoryLock{current: err == nil, future: err == nil && future}
}

// relockMemory locks the pages of the binary that the kernel has unmapped. It also locks the memory that was
// mapped since the last call, unless the kernel does that by itself.
func (k *Keeper) relockMemory() {
	switch {
	case k.locked.future:
		memlock.RelockFiles()
	case k.locked.current:
		k.lockMemory()
	}
}

// preloadBinary reads a binary into the page cache. No deadline is watched between the exec of a new
// binary and its start as a keeper, so it should not have to wait for the disk then.
func preloadBinary(path string) {
	f, err := os.Open(path)
	if err != nil {
		return // it may be executable without being readable
	}
	defer f.Close()
	_, _ = io.Copy(io.Discard, f)
}

// lockCapability controls whether programs that the main thread executes get CAP_IPC_LOCK. The keeper
// itself keeps the capability in any case.
type lockCapability struct {
	private bool // the keeper was started with the capability and with privateLockKey
}

// withholdLockCapability keeps CAP_IPC_LOCK from agents and children, if it is not meant for them.
func withholdLockCapability() lockCapability {
	ambient, _ := unix.PrctlRetInt(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_IS_SET, unix.CAP_IPC_LOCK, 0, 0)
	c := lockCapability{private: ambient == 1 && os.Getenv(privateLockKey) == "1"}
	c.withhold()
	return c
}

// passOn lets the next programs inherit the capability, until withhold is called.
func (c lockCapability) passOn() {
	if c.private {
		setLockInheritable(true)
		_ = unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_RAISE, unix.CAP_IPC_LOCK, 0, 0) // a keeper that lacks the capability logs a warning
	}
}

// withhold takes the capability out of the inheritable set, and thereby out of the ambient set.
func (c lockCapability) withhold() {
	if c.private {
		setLockInheritable(false)
	}
}

// setLockInheritable changes CAP_IPC_LOCK in the inheritable set of the calling thread. A thread may
// always do that with a capability that it has.
func setLockInheritable(on bool) {
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var sets [2]unix.CapUserData
	if err := unix.Capget(&header, &sets[0]); err != nil {
		return
	}
	sets[0].Inheritable &^= 1 << unix.CAP_IPC_LOCK
	if on {
		sets[0].Inheritable |= 1 << unix.CAP_IPC_LOCK
	}
	_ = unix.Capset(&header, &sets[0])
}
