package oci

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/moby/profiles/seccomp"
	"github.com/opencontainers/runtime-spec/specs-go"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/cgroupfs"
	"github.com/selfware/selfware/internal/wire/layout"
)

// Process is a program that runs inside a container.
type Process struct {
	Argv, Env []string
	Dir       string
	User      User
	Umask     *int
	// Limits has the soft and the hard value of each ulimit, by a name such as nofile.
	Limits     map[string][2]uint64
	NoNewPrivs bool
	// Capabilities has names such as net_admin. If it is nil, root gets defaultCapabilities and other users get none.
	Capabilities []string
	// CapabilitiesForRoot gives users other than root none of the Capabilities.
	CapabilitiesForRoot bool
	Terminal            *TerminalSize // nil = no terminal
	// ExtraFiles is how many descriptors after standard error the runtime passes on to a process that joins a container.
	ExtraFiles int

	appArmorProfile string // set by Bundle.Create
}

// TerminalSize is the size that a terminal has when its process starts.
type TerminalSize struct{ Columns, Rows uint16 }

// defaultCapabilities are the capabilities that images expect from Docker. They count only inside the container.
var defaultCapabilities = []string{
	"audit_write", "chown", "dac_override", "fowner", "fsetid", "kill", "mknod", "net_bind_service", "net_raw", "setfcap", "setgid",
	"setpcap", "setuid", "sys_chroot",
}

// These files tell about the machine or change it. A container cannot read maskedPaths, or write readOnlyPaths.
var (
	maskedPaths = []string{
		"/proc/acpi", "/proc/asound", "/proc/interrupts", "/proc/kcore", "/proc/keys", "/proc/latency_stats", "/proc/sched_debug",
		"/proc/scsi", "/proc/timer_list", "/proc/timer_stats", "/sys/devices/virtual/powercap", "/sys/firmware",
	}
	readOnlyPaths = []string{"/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"}
)

// networkSettings are the sysctls of a container's own network.
var networkSettings = map[string]string{
	"net.ipv4.ip_unprivileged_port_start": "0",
	"net.ipv4.ping_group_range":           "0 65535",
	// The next run may get the same network. Connections in TIME_WAIT would keep it from binding its ports.
	"net.ipv4.tcp_max_tw_buckets": "0",
}

func (p *Process) toSpec() *specs.Process {
	out := &specs.Process{
		Args: p.Argv, Env: p.Env, Cwd: p.Dir, NoNewPrivileges: p.NoNewPrivs, ApparmorProfile: p.appArmorProfile,
		User: specs.User{UID: p.User.UID, GID: p.User.GID, AdditionalGids: append([]uint32{p.User.GID}, p.User.Groups...)},
	}
	if size := p.Terminal; size != nil {
		// runc also copies the size of its own terminal, but only after the process has started.
		out.Terminal, out.ConsoleSize = true, &specs.Box{Width: uint(size.Columns), Height: uint(size.Rows)}
	}
	if p.Umask != nil {
		out.User.Umask = new(uint32(*p.Umask))
	}
	for _, name := range slices.Sorted(maps.Keys(p.Limits)) {
		out.Rlimits = append(out.Rlimits, specs.POSIXRlimit{Type: "RLIMIT_" + strings.ToUpper(name), Soft: p.Limits[name][0], Hard: p.Limits[name][1]})
	}
	names := p.Capabilities
	if names == nil {
		names = defaultCapabilities
	}
	set := []string{}
	for _, name := range names {
		set = append(set, "CAP_"+strings.ToUpper(name))
	}
	out.Capabilities = &specs.LinuxCapabilities{Bounding: set, Effective: set, Permitted: set}
	if p.Capabilities != nil && !p.CapabilitiesForRoot && p.User.UID != 0 { // exec leaves other users only their ambient capabilities
		out.Capabilities.Inheritable, out.Capabilities.Ambient = set, set
	}
	return out
}

// newConfig returns the config.json of a container.
func newConfig(s *Start, root, cgroup string, mounts []Mount) (*specs.Spec, error) {
	ids := []specs.LinuxIDMapping{{HostID: layout.FirstID, Size: layout.IDCount}}
	config := &specs.Spec{
		Version: "1.0.2", Root: &specs.Root{Path: root, Readonly: s.Container.ReadOnly}, Hostname: s.Container.Hostname, Process: s.Process.toSpec(),
		Mounts: systemMounts(s.Container.HostNetwork),
		Linux: &specs.Linux{
			// Newer versions of runc warn about mappings beside the path of a user namespace, but runc 1.1.5 requires them.
			UIDMappings: ids, GIDMappings: ids, CgroupsPath: cgroup, MaskedPaths: maskedPaths, ReadonlyPaths: readOnlyPaths,
			Namespaces: []specs.LinuxNamespace{
				{Type: specs.UserNamespace, Path: s.UserNamespace}, {Type: specs.MountNamespace}, {Type: specs.PIDNamespace},
				{Type: specs.IPCNamespace}, {Type: specs.UTSNamespace}, {Type: specs.CgroupNamespace},
			},
		},
	}
	if !s.Container.HostNetwork {
		config.Linux.Namespaces = append(config.Linux.Namespaces, specs.LinuxNamespace{Type: specs.NetworkNamespace, Path: s.NetworkNamespace})
		config.Linux.Sysctl = networkSettings
	}
	// A mount must come after the mounts above it.
	slices.SortStableFunc(mounts, func(a, b Mount) int { return cmp.Compare(strings.Count(a.Path, "/"), strings.Count(b.Path, "/")) })
	for _, m := range mounts {
		config.Mounts = append(config.Mounts, m.toSpec())
	}
	var err error
	config.Linux.Seccomp, err = seccomp.GetDefaultProfile(config)
	return config, err
}

// systemMounts returns the file systems that every program expects.
func systemMounts(hostNetwork bool) []specs.Mount {
	mount := func(path, kind, options string) specs.Mount {
		return specs.Mount{Destination: path, Type: kind, Source: kind, Options: strings.Split(options, ",")}
	}
	mounts := []specs.Mount{
		mount("/proc", "proc", "nosuid,noexec,nodev"),
		mount("/dev", "tmpfs", "nosuid,mode=755,size=65536k"),
		mount("/dev/pts", "devpts", "nosuid,noexec,newinstance,ptmxmode=0666,mode=0620,gid=5"),
		mount("/dev/shm", "tmpfs", "nosuid,noexec,nodev,mode=1777"),
		mount("/dev/mqueue", "mqueue", "nosuid,noexec,nodev"),
	}
	if hostNetwork { // only the owner of a network namespace may mount a new sysfs
		mounts = append(mounts, Mount{Source: "/sys", Path: "/sys", ReadOnly: true}.toSpec())
	} else {
		mounts = append(mounts, mount("/sys", "sysfs", "nosuid,noexec,nodev,ro"))
	}
	if len(cgroupfs.LegacyHierarchies()) == 0 { // programs read their limits there
		mounts = append(mounts, mount("/sys/fs/cgroup", "cgroup", "nosuid,noexec,nodev,ro"))
	}
	return mounts
}

func (m Mount) toSpec() specs.Mount {
	out := specs.Mount{Destination: m.Path, Type: "bind", Source: m.Source, Options: []string{"rbind", "rprivate"}}
	if !m.ReadOnly {
		return out
	}
	out.Options = append(out.Options, "ro")
	if info, err := os.Stat(m.Source); err == nil && info.IsDir() { // crun refuses this option for a file
		out.Options = append(out.Options, "rro")
	}
	// Making it read-only is a remount, and in a user namespace a remount fails if it would clear one of these flags.
	var fs unix.Statfs_t
	_ = unix.Statfs(m.Source, &fs) // the runtime reports a source that is missing
	for i, flag := range []int64{unix.ST_NOSUID, unix.ST_NODEV, unix.ST_NOEXEC} {
		if int64(fs.Flags)&flag != 0 {
			out.Options = append(out.Options, []string{"nosuid", "nodev", "noexec"}[i])
		}
	}
	return out
}
