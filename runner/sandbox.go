package runner

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"

	"github.com/landlock-lsm/go-landlock/landlock"
	fs "github.com/landlock-lsm/go-landlock/landlock/syscall"
	"golang.org/x/sys/unix"
)

// Sandbox takes rights from a child that its user has. The zero value takes none.
type Sandbox struct {
	// NoNewPrivs: neither setuid bits nor file capabilities give it more rights (prctl(2),
	// PR_SET_NO_NEW_PRIVS).
	NoNewPrivs bool `json:",omitempty"`
	// Capabilities are all that it has, in lower case and without CAP_; also as another user than root.
	// Nil: those of its user.
	Capabilities *Only `json:",omitempty"`
	// Writes are the files and folders in which it may change something, from its working dir if they
	// are relative (landlock(7)). Nil: where its user may. A list implies NoNewPrivs. It does not restrict
	// changes of mode, owner, extended attributes or times.
	Writes *Only `json:",omitempty"`
}

// Only is a list of all that is allowed; it may be empty.
type Only struct {
	List []string `json:"list,omitempty"`
}

func (s Sandbox) isZero() bool { return !s.NoNewPrivs && s.Capabilities == nil && s.Writes == nil }

// capabilityNames has them in the order of their numbers (capabilities(7)).
var capabilityNames = []string{
	"chown", "dac_override", "dac_read_search", "fowner", "fsetid", "kill", "setgid", "setuid", "setpcap", "linux_immutable",
	"net_bind_service", "net_broadcast", "net_admin", "net_raw", "ipc_lock", "ipc_owner", "sys_module", "sys_rawio", "sys_chroot",
	"sys_ptrace", "sys_pacct", "sys_admin", "sys_boot", "sys_nice", "sys_resource", "sys_time", "sys_tty_config", "mknod", "lease",
	"audit_write", "audit_control", "setfcap", "mac_override", "mac_admin", "syslog", "wake_alarm", "block_suspend", "audit_read",
	"perfmon", "bpf", "checkpoint_restore",
}

// CapabilityNames lists the names that Sandbox.Capabilities may have.
func CapabilityNames() []string { return slices.Clone(capabilityNames) }

// capabilitySet turns names into bits.
func capabilitySet(names []string) (set uint64, err error) {
	for _, name := range names {
		n := slices.Index(capabilityNames, name)
		if n < 0 {
			return 0, fmt.Errorf("there is no capability %q", name)
		}
		set |= 1 << n
	}
	return set, nil
}

// limitCapabilities is called before the child becomes its user. It bounds what any program can get
// from here on, and has the kernel keep what this process has when the user changes.
func (s Sandbox) limitCapabilities() error {
	if s.Capabilities == nil {
		return nil
	}
	set, err := capabilitySet(s.Capabilities.List)
	if err != nil {
		return err
	}
	for n := uintptr(0); ; n++ {
		has, err := unix.PrctlRetInt(unix.PR_CAPBSET_READ, n, 0, 0, 0)
		if errors.Is(err, unix.EINVAL) {
			break // the kernel has no more of them
		}
		if err != nil {
			return err
		}
		if has == 0 || set&(1<<n) != 0 {
			continue
		}
		if err := unix.Prctl(unix.PR_CAPBSET_DROP, n, 0, 0, 0); err != nil {
			return fmt.Errorf("the node must run as root for that: %w", err)
		}
	}
	return unix.Prctl(unix.PR_SET_KEEPCAPS, 1, 0, 0, 0)
}

// setCapabilities is called once the child is its user.
func (s Sandbox) setCapabilities() error {
	if s.Capabilities == nil {
		return nil
	}
	set, err := capabilitySet(s.Capabilities.List)
	if err != nil {
		return err
	}
	head := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	low, high := uint32(set), uint32(set>>32)
	data := [2]unix.CapUserData{{Effective: low, Permitted: low, Inheritable: low}, {Effective: high, Permitted: high, Inheritable: high}}
	if err := unix.Capset(&head, &data[0]); err != nil {
		return err
	}
	for n := range capabilityNames { // exec keeps them for another user than root only if they are ambient
		if set&(1<<n) == 0 {
			continue
		}
		if err := unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_RAISE, uintptr(n), 0, 0); err != nil {
			return err
		}
	}
	return nil
}

// The rights of landlock that change a file, and those that change what is in a folder.
const (
	changeFile   = fs.AccessFSWriteFile
	changeFolder = fs.AccessFSRemoveDir | fs.AccessFSRemoveFile | fs.AccessFSMakeChar | fs.AccessFSMakeDir | fs.AccessFSMakeReg |
		fs.AccessFSMakeSock | fs.AccessFSMakeFifo | fs.AccessFSMakeBlock | fs.AccessFSMakeSym
)

// writeRights returns which of them a kernel knows, by the version of its landlock. What it does not know
// must not be asked for: the library would then restrict nothing at all.
func writeRights(version int) (file, folder landlock.AccessFSSet) {
	file, folder = changeFile, changeFolder
	if version >= 2 { // Linux 5.19; before, nothing can be moved to another folder
		folder |= fs.AccessFSRefer
	}
	if version >= 3 { // Linux 6.2
		file |= fs.AccessFSTruncate
	}
	return file, folder
}

// devices may be written by all.
var devices = []string{"/dev/null", "/dev/zero", "/dev/full", "/dev/tty"}

// restrict is called last, in the working dir of the child. Like the exec that follows, it concerns this
// thread alone.
func (s Sandbox) restrict() error {
	if s.NoNewPrivs || s.Writes != nil {
		if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
			return err
		}
	}
	if s.Writes == nil {
		return nil
	}
	version, _, no := syscall.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	if no != 0 {
		return fmt.Errorf("the kernel has no landlock: %w", no)
	}
	file, folder := writeRights(int(version))
	allowed := []landlock.Rule{landlock.PathAccess(file, devices...).IgnoreIfMissing()}
	for _, path := range s.Writes.List {
		rights := file
		if info, err := os.Stat(path); err != nil {
			return err
		} else if info.IsDir() {
			rights |= folder
		}
		allowed = append(allowed, landlock.PathAccess(rights, path))
	}
	rules, flags, err := landlock.Config{HandledAccessFS: file | folder}.NewRulesetFD(allowed...)
	if err != nil {
		return err
	}
	defer unix.Close(rules)
	if _, _, no := syscall.Syscall(unix.SYS_LANDLOCK_RESTRICT_SELF, uintptr(rules), uintptr(flags), 0); no != 0 {
		return no
	}
	return nil
}
