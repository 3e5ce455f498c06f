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

// Below these, a node cannot run some thousand children.
const (
	fewFiles = 16384
	fewPIDs  = 8192
)

// Machine is the machine that this process runs on.
type Machine struct {
	Root string // of /proc and /etc; empty is /
	Dir  string // the data dir; it need not exist yet
	// Cgroup is the folder in which the node makes cgroups, and Delegated whether it may.
	Cgroup    string
	Delegated bool
	// InNode: this process is the node, so that its own limits count.
	InNode bool
}

// Examine checks the machine, and probes the peers meanwhile. It takes 2 s at most.
func (m Machine) Examine(ctx context.Context, p Prober, peers []Peer) Report {
	r := m.Begin()
	var probing sync.WaitGroup
	probing.Go(func() { r.Probes = p.Probe(ctx, peers) })
	r.Findings = slices.Concat(m.disk(ctx), m.secrets(), []Finding{m.kernel(), m.cgroup()}, m.service())
	if m.InNode {
		r.Findings = append(r.Findings, m.files(), m.pids())
		r.Findings = append(r.Findings, m.memoryLock()...)
	}
	probing.Wait()
	r.Ended = time.Now()
	return r
}

// Begin returns a report that says no more than which machine this is.
func (m Machine) Begin() Report {
	return Report{Began: time.Now(), Machine: m.hash("/etc/machine-id"), Boot: m.hash("/proc/sys/kernel/random/boot_id")}
}

// read returns the text of a file; empty if there is none.
func (m Machine) read(path string) string {
	text, _ := os.ReadFile(filepath.Join(m.Root, path))
	return strings.TrimSpace(string(text))
}

func (m Machine) has(path string) bool {
	_, err := os.Stat(filepath.Join(m.Root, path))
	return err == nil
}

// hash stands for an id that is not to leave the machine.
func (m Machine) hash(path string) string {
	id := m.read(path)
	if id == "" {
		return ""
	}
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte("selfware doctor "+id)))
}

func (m Machine) kernel() Finding {
	var major, minor int
	if _, err := fmt.Sscanf(m.read("/proc/sys/kernel/osrelease"), "%d.%d", &major, &minor); err != nil {
		return Found(Act, "kernel", "cannot read /proc, which a node needs").Mend("mount -t proc proc /proc")
	}
	if major < 5 || major == 5 && minor < 14 {
		return Found(Watch, "kernel", "Linux %d.%d: children get no cgroups, so no limits are enforced", major, minor).Mend("install Linux 5.14 or later")
	}
	return Found(OK, "kernel", "Linux %d.%d", major, minor)
}

func (m Machine) cgroup() Finding {
	const unified = "boot with systemd.unified_cgroup_hierarchy=1"
	const delegate = "give the unit Delegate=yes, or the container the security option writable-cgroups=true"
	folder := m.Cgroup
	switch {
	case folder == "":
		return Found(Watch, "cgroup", "no cgroup v2: no limits are enforced, and out of memory looks like any SIGKILL").Mend(unified)
	case !m.InNode: // the node will be in another one
		for folder != "/" && m.has(filepath.Dir(folder)+"/cgroup.controllers") {
			folder = filepath.Dir(folder)
		}
	case !m.Delegated:
		return Found(Watch, "cgroup", "its cgroup is not delegated to the node: no limits are enforced").Mend(delegate)
	}
	has := strings.Fields(m.read(folder + "/cgroup.controllers"))
	lacks := slices.DeleteFunc([]string{"cpu", "io", "memory", "pids"}, func(c string) bool { return slices.Contains(has, c) })
	if len(lacks) == 0 {
		return Found(OK, "cgroup", "v2 with cpu, io, memory and pids")
	}
	f := Found(Watch, "cgroup", "v2 without %s: such limits are not enforced", some(lacks))
	if onlyV2 := strings.HasPrefix(m.read("/proc/self/cgroup"), "0::"); onlyV2 {
		return f.Mend(delegate)
	}
	return f.Mend(unified)
}

func (m Machine) files() Finding {
	_, rest, _ := strings.Cut(m.read("/proc/self/limits"), "Max open files")
	var soft, hard int
	if _, err := fmt.Sscan(rest, &soft, &hard); err != nil {
		return Found(Note, "nofile", "cannot read the limit of open files")
	}
	if hard < fewFiles {
		return Found(Watch, "nofile", "%d open files at most: each child and each connection takes several", hard).
			Mend("give the unit LimitNOFILE=65536:524288, or run ulimit -n 524288 before the node")
	}
	return Found(OK, "nofile", "%d open files", hard)
}

// pids looks at all cgroups above the node too, since each of them limits it.
func (m Machine) pids() Finding {
	for folder := m.Cgroup; len(folder) > 1; folder = filepath.Dir(folder) {
		most, err := strconv.Atoi(m.read(folder + "/pids.max"))
		used, _ := strconv.Atoi(m.read(folder + "/pids.current"))
		if err == nil && (most < fewPIDs || used > most/10*9) {
			return Found(Watch, "pids.max", "%d of %d processes and threads in %s: beyond that no child starts", used, most, folder).
				Mend("give that unit or slice TasksMax=infinity, or the container a higher limit")
		}
	}
	return Found(OK, "pids.max", "no low limit on processes")
}
