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

// Sandbox takes away permissions that the child's user would otherwise have. The zero value restricts
// nothing.
type Sandbox struct {
	// NoNewPrivs keeps setuid bits and file capabilities from giving the child more privileges
	// (prctl(2), PR_SET_NO_NEW_PRIVS).
	NoNewPrivs bool `json:",omitempty"`
	// Capabilities lists all capabilities that the child has, in lower case and without CAP_, even if
	// its user is not root. Nil means the capabilities of its user.
	Capabilities *Only `json:",omitempty"`
	// Writes lists the files and folders in which the child may change something (landlock(7)). Relative
	// paths start at its working directory. Nil means wherever its user may write. A list implies
	// NoNewPrivs. It does not restrict changes of mode, owner, extended attributes or times.
	Writes *Only `json:",omitempty"`
}

// Only is a list of everything that is allowed. It may be empty.
type Only struct {
	List []string `json:"list,omitempty"`
}

func (s Sandbox) isZero() bool { return !s.NoNewPrivs && s.Capabilities == nil && s.Writes == nil }

// capabilityNames lists the capabilities in the order of their numbers (capabilities(7)).
var capabilityNames = []string{
	"chown", "dac_override", "dac_read_search", "fowner", "fsetid", "kill", "setgid", "setuid", "setpcap", "linux_immutable",
	"net_bind_service", "net_broadcast", "net_admin", "net_raw", "ipc_lock", "ipc_owner", "sys_module", "sys_rawio", "sys_chroot",
	"sys_ptrace", "sys_pacct", "sys_admin", "sys_boot", "sys_nice", "sys_resource", "sys_time", "sys_tty_config", "mknod", "lease",
	"audit_write", "audit_control", "setfcap", "mac_override", "mac_admin", "syslog", "wake_alarm", "block_suspend", "audit_read",
	"perfmon", "bpf", "checkpoint_restore",
}

// CapabilityNames lists the names that Sandbox.Capabilities may have.
func CapabilityNames() []string { return slices.Clone(capabilityNames) }

// capabilityMask turns the names of capabilities into a bit mask.
func capabilityMask(names []string) (set uint64, err error) {
	for _, name := range names {
		n := slices.Index(capabilityNames, name)
		if n < 0 {
			return 0, fmt.Errorf("there is no capability %q", name)
		}
		set |= 1 << n
	}
	return set, nil
}

// limitCapabilities is called before the helper switches to the child's user. It drops all other
// capabilities from the bounding set, and makes the kernel keep the current capabilities across the
// change of user.
func (s Sandbox) limitCapabilities() error {
	if s.Capabilities == nil {
		return nil
	}
	set, err := capabilityMask(s.Capabilities.List)
	if err != nil {
		return err
	}
	for n := uintptr(0); ; n++ {
		has, err := unix.PrctlRetInt(unix.PR_CAPBSET_READ, n, 0, 0, 0)
		if errors.Is(err, unix.EINVAL) {
			break // n is beyond the kernel's last capability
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

// setCapabilities is called after the helper has switched to the child's user.
func (s Sandbox) setCapabilities() error {
	if s.Capabilities == nil {
		return nil
	}
	set, err := capabilityMask(s.Capabilities.List)
	if err != nil {
		return err
	}
	head := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	low, high := uint32(set), uint32(set>>32)
	data := [2]unix.CapUserData{{Effective: low, Permitted: low, Inheritable: low}, {Effective: high, Permitted: high, Inheritable: high}}
	if err := unix.Capset(&head, &data[0]); err != nil {
		return err
	}
	for n := range capabilityNames { // for a user other than root, exec keeps only ambient capabilities
		if set&(1<<n) == 0 {
			continue
		}
		if err := unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_RAISE, uintptr(n), 0, 0); err != nil {
			return err
		}
	}
	return nil
}

// The landlock rights to change a file, and to change the entries of a folder.
const (
	changeFile   = fs.AccessFSWriteFile
	changeFolder = fs.AccessFSRemoveDir | fs.AccessFSRemoveFile | fs.AccessFSMakeChar | fs.AccessFSMakeDir | fs.AccessFSMakeReg |
		fs.AccessFSMakeSock | fs.AccessFSMakeFifo | fs.AccessFSMakeBlock | fs.AccessFSMakeSym
)

// landlockWriteRights returns the write rights that this version of landlock knows. Unknown rights must
// not be requested, because the library would then restrict nothing at all.
func landlockWriteRights(version int) (file, folder landlock.AccessFSSet) {
	file, folder = changeFile, changeFolder
	if version >= 2 { // Linux 5.19; earlier versions forbid every move to another folder
		folder |= fs.AccessFSRefer
	}
	if version >= 3 { // Linux 6.2
		file |= fs.AccessFSTruncate
	}
	return file, folder
}

// writableDevices can be written in every sandbox.
var writableDevices = []string{"/dev/null", "/dev/zero", "/dev/full", "/dev/tty"}

// checkSupported returns an error if this node could not set up the sandbox for a child whose working directory is dir.
func (s Sandbox) checkSupported(dir string) error {
	if s.Capabilities != nil && os.Getuid() != 0 {
		return errors.New("only a node that runs as root can restrict capabilities")
	}
	if s.Writes == nil {
		return nil
	}
	for _, path := range s.Writes.List {
		if isMissing(resolveInDir(dir, path)) {
			return fmt.Errorf("writes: %w", missingFileError(path))
		}
	}
	_, err := landlockVersion()
	return err
}

func landlockVersion() (int, error) {
	version, _, no := syscall.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	if no != 0 {
		return 0, fmt.Errorf("the kernel has no landlock: %w", no)
	}
	return int(version), nil
}

// restrictThread applies NoNewPrivs and Writes. It is called last, in the working directory of the
// child. Like the exec that follows, it acts on the calling thread.
func (s Sandbox) restrictThread() error {
	if s.NoNewPrivs || s.Writes != nil {
		if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
			return err
		}
	}
	if s.Writes == nil {
		return nil
	}
	version, err := landlockVersion()
	if err != nil {
		return err
	}
	file, folder := landlockWriteRights(version)
	allowed := []landlock.Rule{landlock.PathAccess(file, writableDevices...).IgnoreIfMissing()}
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
