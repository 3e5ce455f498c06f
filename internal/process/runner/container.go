package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/oci"
)

// This file runs programs from images. The keeper forks a container runtime instead of the program, and reports the
// program's pid when the runtime has exited. Until then the proc counts as not yet executed. After that, it is handled
// like any other.
//
// before_start and after_stop get a container of their own. Other hooks, health checks and the commands of exec join
// the container of their child.

// containerState is what a proc has if it runs from an image.
type containerState struct {
	bundle  *oci.Bundle // nil until createBundle, and after releaseContainer
	network *network    // nil unless the proc has a network of its own
	names   containerNames
	// runtimeRuns is true from the fork until the keeper has reported the program.
	runtimeRuns bool
	// hosts is the text from SetHosts, or "" if the Spec is still current.
	hosts string
}

// containerNote is the part of containerState that the next runner gets.
type containerNote struct {
	Bundle, Inside string `json:",omitempty"`
	RuntimeRuns    bool   `json:",omitempty"`
	// Addr and Exclusive describe its network in the router.
	Addr      netip.Addr     `json:",omitzero"`
	Exclusive bool           `json:",omitempty"`
	Names     containerNames `json:",omitzero"`
}

func (c *containerState) toNote() (n containerNote) {
	if c.bundle != nil {
		n = containerNote{Bundle: c.bundle.ID, Inside: c.bundle.Inside, RuntimeRuns: c.runtimeRuns, Names: c.names}
	}
	if c.network != nil {
		n.Addr, n.Exclusive = c.network.addr, c.network.Exclusive
	}
	return n
}

// address returns the container's address in the router, or the zero Addr.
func (c *containerState) address() netip.Addr {
	if c.network == nil {
		return netip.Addr{}
	}
	return c.network.addr
}

// containers is what all containers of a runner share.
type containers struct {
	nodeNetwork *nodenet.Network
	networks    map[*network]bool // guarded by Runner.mu
	// diskWork has the goroutines of startDiskWork, and unfinished counts them.
	diskWork   sync.WaitGroup
	unfinished atomic.Int32
	// writingHosts keeps an older /etc/hosts from overwriting a newer one. Take it before Runner.mu.
	writingHosts sync.Mutex
	place        func() (oci.Place, error)
}

// startDiskWork changes the files of a bundle or a volume in the background, because the disk may be slow or hang.
func (c *containers) startDiskWork(work func()) {
	c.unfinished.Add(1)
	c.diskWork.Go(func() {
		defer c.unfinished.Add(-1)
		work()
	})
}

// findContainerPlace returns the folders for the bundles of this node.
func (r *Runner) findContainerPlace() (oci.Place, error) {
	if r.cfg.Store == nil || r.keeper.cgroups == "" {
		return oci.Place{}, errors.New("this node cannot run images")
	}
	memory, err := r.MemoryDir()
	return oci.Place{Memory: filepath.Join(memory, "containers"), Disk: r.cfg.Store.ContainersDir(), Cgroups: r.keeper.cgroups}, err
}

// NetworkOf returns the value of sockets.Port.Netns for the ports of a container with this key. It is valid before the
// container has started.
func (r *Runner) NetworkOf(key string) string {
	place, _ := r.containers.place() // without a place, no container starts
	return filepath.Join(place.Memory, "network-"+hashKey(key))
}

// createBundle is the start step that writes the files for a container runtime, and makes that runtime the launch of p.
func (r *Runner) createBundle(p *proc) error {
	s, l := p.start.spec, p.start.launch
	if l.container == nil {
		return nil
	}
	start := &oci.Start{Container: s.Container, Image: l.container.image, Process: l.containerProcess(s), Notify: s.needsNotifySocket()}
	if p.hasTerminal() {
		terminal := p.output.exec.terminal
		start.Process.Terminal = &oci.TerminalSize{Columns: terminal.Columns, Rows: terminal.Rows}
	}
	bundle, args, err := r.newBundle(p, start)
	if err != nil {
		return err
	}
	secrets, _ := r.secretsFolder(cmp.Or(s.Container.Child, p.key))
	secrets = filepath.Join(secrets, secretFiles)
	if getEnv(l.env, credentialsKey) == oci.SecretsPath && !isMissing(secrets) {
		start.Secrets = secrets
	}
	return r.runInBackground(p, backgroundWork{patience: maxInspectWait, run: func(ctx context.Context) startStep {
		r.containers.waitForFreedSpace(ctx, bundle)
		err := bundle.Create(start)
		return func(r *Runner, p *proc) error {
			if err != nil {
				return unfitError{fmt.Errorf("cannot start %q: %v", l.argv[0], err)}
			}
			l.path, l.argv, l.dir, l.env = args[0], args, "/", []string{"PATH=" + defaultPath, r.keeper.marker}
			return nil
		}
	}})
}

func (p *proc) hasTerminal() bool { return p.output.exec != nil && p.output.exec.terminal != nil }

// newBundle gives p a bundle that has no files yet, and returns it with the command line of the runtime. It adds the
// network of p to start.
func (r *Runner) newBundle(p *proc, start *oci.Start) (_ *oci.Bundle, args []string, err error) {
	place, err := r.containers.place()
	if err != nil {
		return nil, nil, unfitError{fmt.Errorf("cannot start: %v", err)}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	runtime := p.start.launch.container.runtime
	if !start.Container.Joins {
		if n := p.container.network; n != nil {
			start.UserNamespace, start.NetworkNamespace = n.namespaces.Paths()
			start.Address = n.addr
		}
		p.container.names = namesOf(p.name, start.Container)
		p.container.bundle = cmp.Or(p.start.trialBundle, place.NewBundle(""))
		return p.container.bundle, p.container.bundle.RunArgs(runtime, p.hasTerminal()), nil
	}
	child := r.byKey[start.Container.Child]
	if child == nil || child.container.bundle == nil || child.pid == 0 || child.container.runtimeRuns {
		return nil, nil, errors.New("its container is not running")
	}
	p.container.bundle = place.NewBundle(child.container.bundle.ID)
	return p.container.bundle, p.container.bundle.ExecArgs(runtime, child.container.bundle, &start.Process), nil
}

// onContainerStarted handles the keeper's report that the runtime of p has started the program. Under mu.
func (r *Runner) onContainerStarted(p *proc, pid int) {
	stat, _ := leftover.ReadStat(pid) // the program may have exited already
	p.pid, p.startTime, p.family.First = pid, stat.Start, pid
	p.container.runtimeRuns = false
	for _, s := range p.output.streams {
		s.SetPID(pid)
	}
	r.connectToContainer(p)
	if p.kind != kindProbe {
		r.saveNote(p)
	}
	if p.start.helperPipe < 0 && !p.end.execFailed { // a reaper reports the start of its command through that pipe
		r.onExecSucceeded(p)
	}
}

// connectToContainer does what is due once the program of p runs. A new runner repeats it. Under mu.
func (r *Runner) connectToContainer(p *proc) {
	c := &p.container
	if c.bundle.Inside != "" {
		return
	}
	r.containers.startDiskWork(c.bundle.Unmount)
	if c.hosts != "" {
		r.containers.startDiskWork(func() { r.writeHosts(p) })
	}
	if c.network == nil || !leftover.Runs(p.pid, p.startTime) {
		return
	}
	r.reopenNetwork(c.network, p)
	if p.kind != kindChild {
		return
	}
	if err := netns.WriteLink(r.NetworkOf(p.key), p.pid, c.address()); err != nil && leftover.Runs(p.pid, p.startTime) {
		r.log.Error("the ports of a container cannot be reached", "path", p.name, "err", err)
	}
}

// explainRuntimeFailure records why the runtime of p has exited without starting the program. Under mu.
func (p *proc) explainRuntimeFailure(end *Event) {
	if end.OutOfMemory {
		p.end.failure = "cannot start its container: " + end.Err
	}
	if p.stop.requested || p.end.fenced || p.end.failure != "" {
		return
	}
	reason := cmp.Or(nameLimitInRuntimeFailure(p.hideSecrets(p.container.bundle.Failure())), noRuntimeReason)
	p.end.failure = "cannot start: " + sanitizeText(reason, maxHealthReason)
}

// releaseContainer frees the bundle and the network of p, which has no process any more. Under mu.
func (r *Runner) releaseContainer(p *proc) {
	c := p.container
	p.container = containerState{}
	if c.network != nil {
		os.Remove(r.NetworkOf(p.key))
		r.releaseNetwork(c.network)
	}
	if c.bundle != nil {
		r.removeBundle(c.bundle)
	}
}

// removeBundle removes a bundle in the background, because the program may have written many files.
func (r *Runner) removeBundle(b *oci.Bundle) {
	r.containers.startDiskWork(func() {
		if err := b.Remove(); err != nil {
			r.log.Warn("cannot remove the files of a container that has ended", "err", err)
		}
	})
}

// SetHosts replaces the /etc/hosts of the container of key. Nothing happens if key is unknown.
func (r *Runner) SetHosts(key, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	if p == nil || r.closed || p.hasEnded() || p.container.hosts == text {
		return
	}
	p.container.hosts = text
	if p.container.bundle != nil && p.pid != 0 {
		r.containers.startDiskWork(func() { r.writeHosts(p) })
	}
}

func (r *Runner) writeHosts(p *proc) {
	r.containers.writingHosts.Lock()
	defer r.containers.writingHosts.Unlock()
	r.mu.Lock()
	c, addr := p.container, p.container.address()
	r.mu.Unlock()
	if c.bundle == nil {
		return
	}
	if err := c.bundle.WriteHosts(netns.WithOwnAddress(c.hosts, addr)); err != nil {
		r.log.Warn("cannot update the /etc/hosts of a container", "path", p.name, "err", err)
	}
}

// adoptContainer takes over the container of p from an earlier runner.
func (r *Runner) adoptContainer(p *proc, n containerNote) {
	if n.Bundle == "" {
		return
	}
	place, _ := r.containers.place() // the earlier runner has found it
	p.container = containerState{bundle: place.Bundle(n.Bundle, n.Inside), runtimeRuns: n.RuntimeRuns, names: n.Names}
	if n.Addr.IsValid() {
		p.container.network = &network{Member: newMember(p.name, n.Exclusive, n.Names), names: n.Names, addr: n.Addr, user: p}
		r.containers.networks[p.container.network] = true
	}
}

// removeUnusedContainers removes the bundles that no adopted proc uses. Under mu.
func (r *Runner) removeUnusedContainers() {
	inUse := make(map[string]bool)
	for _, p := range r.byKey {
		if p.container.bundle != nil {
			inUse[p.container.bundle.ID] = true
		}
	}
	if place, used := r.usedContainerPlace(); used {
		for _, b := range place.FindUnused(inUse) {
			r.removeBundle(b)
		}
	}
}

// usedContainerPlace returns false if the node has never run a container.
func (r *Runner) usedContainerPlace() (_ oci.Place, used bool) {
	if r.cfg.Store == nil || isMissing(r.cfg.Store.ContainersDir()) {
		return oci.Place{}, false
	}
	place, err := r.containers.place()
	return place, err == nil
}

// closeContainers releases what the runner holds for containers. It waits a limited time for bundles that are being
// removed; the next runner removes the rest.
func (r *Runner) closeContainers() {
	r.mu.Lock()
	for n := range r.containers.networks {
		r.forgetNetwork(n)
	}
	staysForNextAgent := r.detached
	r.mu.Unlock()
	if !staysForNextAgent {
		r.containers.nodeNetwork.Remove()
	}
	ctx, cancel := context.WithTimeout(context.Background(), maxRemovalWait)
	defer cancel()
	for r.containers.unfinished.Load() > 0 {
		if !wait.Sleep(ctx, time.Millisecond) {
			return
		}
	}
	r.containers.diskWork.Wait()
}

// maxRemovalWait is short because an upgrade waits for it.
const maxRemovalWait = 500 * time.Millisecond
