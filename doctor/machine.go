package doctor

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// With lower limits than these, a node cannot run a few thousand children.
const (
	minOpenFiles = 16384
	minPIDs      = 8192
)

// Machine is the machine that this process runs on.
type Machine struct {
	Root string // the folder that contains proc and etc; empty means /
	Dir  string // the data dir; it need not exist yet
	// Cgroup is the folder in which the node creates cgroups. Delegated is true if the node is allowed
	// to create them.
	Cgroup    string
	Delegated bool
	// InNode is true if this process is the node, so that the limits of this process are checked too.
	InNode bool
}

// Examine checks the machine and probes the peers at the same time. It takes at most 2 s.
func (m Machine) Examine(ctx context.Context, p Prober, peers []Peer) Report {
	r := m.Begin()
	var probing sync.WaitGroup
	probing.Go(func() { r.Probes = p.Probe(ctx, peers) })
	r.Findings = slices.Concat(m.checkDisk(ctx), m.checkSecretFileModes(), []Finding{m.checkKernel(), m.checkCgroup()}, m.checkSystemdService())
	if m.InNode {
		r.Findings = append(r.Findings, m.checkOpenFileLimit(), m.checkProcessLimit())
		r.Findings = slices.Concat(r.Findings, m.checkMemoryLock(), m.checkLoadProtection(), m.checkLeakProtection())
	}
	probing.Wait()
	r.Ended = time.Now()
	return r
}

// Begin returns a report that has only the start time and the ids of this machine.
func (m Machine) Begin() Report {
	return Report{Began: time.Now(), Machine: m.hashIDFile("/etc/machine-id"), Boot: m.hashIDFile("/proc/sys/kernel/random/boot_id")}
}

// readFile returns the trimmed content of a file below m.Root, or "" if it cannot be read.
func (m Machine) readFile(path string) string {
	text, _ := os.ReadFile(filepath.Join(m.Root, path))
	return strings.TrimSpace(string(text))
}

func (m Machine) hasFile(path string) bool {
	_, err := os.Stat(filepath.Join(m.Root, path))
	return err == nil
}

// hashIDFile returns a hash of the id in a file, because the id itself must not leave the machine.
func (m Machine) hashIDFile(path string) string {
	id := m.readFile(path)
	if id == "" {
		return ""
	}
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte("selfware doctor "+id)))
}

func (m Machine) checkKernel() Finding {
	var major, minor int
	if _, err := fmt.Sscanf(m.readFile("/proc/sys/kernel/osrelease"), "%d.%d", &major, &minor); err != nil {
		return Found(Act, "kernel", "cannot read /proc, which a node needs").Mend("mount -t proc proc /proc")
	}
	if major < 5 || major == 5 && minor < 14 {
		return Found(Watch, "kernel", "Linux %d.%d: children get no cgroups, so no limits are enforced", major, minor).Mend("install Linux 5.14 or later")
	}
	return Found(OK, "kernel", "Linux %d.%d", major, minor)
}

func (m Machine) checkCgroup() Finding {
	const unified = "boot with systemd.unified_cgroup_hierarchy=1"
	const delegate = "set Delegate=yes in the systemd unit, or give the container the security option writable-cgroups=true"
	folder := m.Cgroup
	switch {
	case folder == "":
		return Found(Watch, "cgroup", "no cgroup v2: no limits are enforced, and an out-of-memory kill looks like any other SIGKILL").Mend(unified)
	case !m.InNode: // the node will run in another cgroup, so check the root
		for folder != "/" && m.hasFile(filepath.Dir(folder)+"/cgroup.controllers") {
			folder = filepath.Dir(folder)
		}
	case !m.Delegated:
		return Found(Watch, "cgroup", "its cgroup is not delegated to the node: no limits are enforced").Mend(delegate)
	}
	has := strings.Fields(m.readFile(folder + "/cgroup.controllers"))
	lacks := slices.DeleteFunc([]string{"cpu", "io", "memory", "pids"}, func(c string) bool { return slices.Contains(has, c) })
	if len(lacks) == 0 {
		return Found(OK, "cgroup", "v2 with cpu, io, memory and pids")
	}
	f := Found(Watch, "cgroup", "v2 without %s: limits on these resources are not enforced", joinFirstNames(lacks))
	if i := slices.IndexFunc(lacks, m.isDisabledAtBoot); i >= 0 {
		const enable = "boot without cgroup_disable=%s; on a Raspberry Pi, add cgroup_enable=%[1]s to the line in /boot/firmware/cmdline.txt, and reboot"
		return f.Mend(enable, lacks[i])
	}
	if onlyV2 := strings.HasPrefix(m.readFile("/proc/self/cgroup"), "0::"); onlyV2 {
		return f.Mend(delegate)
	}
	return f.Mend(unified)
}

// isDisabledAtBoot reports whether the kernel's command line turns a controller off. A Raspberry Pi does that for memory
// in its device tree, and its kernel has cgroup_enable to undo it.
func (m Machine) isDisabledAtBoot(controller string) (isDisabled bool) {
	for parameter := range strings.FieldsSeq(m.readFile("/proc/cmdline")) {
		key, list, _ := strings.Cut(parameter, "=")
		if (key == "cgroup_disable" || key == "cgroup_enable") && slices.Contains(strings.Split(list, ","), controller) {
			isDisabled = key == "cgroup_disable"
		}
	}
	return isDisabled
}

func (m Machine) checkOpenFileLimit() Finding {
	_, rest, _ := strings.Cut(m.readFile("/proc/self/limits"), "Max open files")
	var soft, hard int
	if _, err := fmt.Sscan(rest, &soft, &hard); err != nil {
		return Found(Note, "nofile", "cannot read the limit of open files")
	}
	if hard < minOpenFiles {
		return Found(Watch, "nofile", "%d open files at most: each child and each connection needs several", hard).
			Mend("set LimitNOFILE=65536:524288 in the systemd unit, or run ulimit -n 524288 before you start the node")
	}
	return Found(OK, "nofile", "%d open files", hard)
}

// checkProcessLimit checks pids.max in the node's cgroup and in all cgroups above it, since each of them
// limits the node.
func (m Machine) checkProcessLimit() Finding {
	for folder := m.Cgroup; len(folder) > 1; folder = filepath.Dir(folder) {
		most, err := strconv.Atoi(m.readFile(folder + "/pids.max"))
		used, _ := strconv.Atoi(m.readFile(folder + "/pids.current"))
		if err == nil && (most < minPIDs || used > most/10*9) {
			return Found(Watch, "pids.max", "%d of %d processes and threads in %s: no child can start once the limit is reached", used, most, folder).
				Mend("set TasksMax=infinity in that unit or slice, or raise the container's limit")
		}
	}
	return Found(OK, "pids.max", "no low limit on processes")
}
