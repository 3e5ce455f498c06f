package runner

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/selfware/selfware/internal/process/exechelper"
	"github.com/selfware/selfware/tree"
)

// Sandbox takes away permissions that the child's user would otherwise have. The zero value restricts
// nothing.
type Sandbox struct {
	// NoNewPrivs keeps setuid bits and file capabilities from giving the child more privileges
	// (prctl(2), PR_SET_NO_NEW_PRIVS).
	NoNewPrivs bool `json:",omitempty"`
	// Capabilities lists all capabilities that the child has, in lower case and without CAP_, even if
	// its user is not root. Nil means the capabilities of its user.
	Capabilities *tree.Only `json:",omitempty"`
	// Writes lists the files and folders in which the child may change something (landlock(7)). Relative
	// paths start at its working directory. Nil means wherever its user may write. A list implies
	// NoNewPrivs. It does not restrict changes of mode, owner, extended attributes or times.
	Writes *tree.Only `json:",omitempty"`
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
	_, err := exechelper.LandlockVersion()
	return err
}
