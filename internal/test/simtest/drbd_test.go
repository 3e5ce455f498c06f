package simtest

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/leader/mirror/exchange"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/test/drbdmodel"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
)

// This file replaces the packages drbd and local of internal/storage/mirror. It gives each machine modelled devices, and an agent
// that follows the real steps.Next with them. It checks P29.

const (
	// deviceInterval is how often the devices make progress, and how often each program writes.
	deviceInterval = 50 * time.Millisecond
	// watchInterval is how often an idle agent looks at a device.
	watchInterval = 100 * time.Millisecond
)

// mirrorImage is one machine's copy of a mirrored volume. Its device outlives the agent and the keeper.
type mirrorImage struct {
	drbdmodel.Copy
	machine *machine
	volume  string
	// id is the id of the mirror, or 0 if the machine has no complete image.
	id uint64
	// peer is the image to which the device was last told to connect.
	peer *mirrorImage
	// hasFailed is set from a disk error until both disks are up to date again. The agent does nothing about the image
	// before hangsUntil, as if it waited for the broken disk.
	hasFailed  bool
	hangsUntil time.Time
}

// devices has an image for each machine and each of mirroredVolumes.
type devices struct {
	s *sim
	// mu guards the fields below. A table of processes takes it with its own lock held. So whoever holds it must not
	// call a table, or take sim.mu.
	mu     sync.Mutex
	images []*mirrorImage
	rng    chance
	isHung map[*machine]bool
}

func newDevices(s *sim) *devices {
	d := &devices{s: s, rng: chanceOf(^s.opt.seed), isHung: make(map[*machine]bool)}
	for _, m := range s.machines {
		for _, volume := range mirroredVolumes {
			d.images = append(d.images, &mirrorImage{machine: m, volume: volume, peer: &mirrorImage{}})
		}
	}
	s.wg.Go(func() {
		for wait(s.client.ctx.Done(), deviceInterval) {
			d.advanceLinks()
			d.confirmWrites()
		}
	})
	return d
}

// find returns the image of a volume on the machine with this id or name.
func (d *devices) find(node, volume string) *mirrorImage {
	m := d.s.machineNamed(node)
	return d.images[slices.IndexFunc(d.images, func(i *mirrorImage) bool { return i.machine == m && i.volume == volume })]
}

// advanceLinks breaks the connections that are cut, and lets the others connect and catch up at a random pace.
func (d *devices) advanceLinks() {
	awake := make(map[*machine]string) // the addresses of the machines that are not frozen
	d.s.mu.Lock()
	for _, m := range d.s.machines {
		if !m.procs.IsFrozen() {
			awake[m] = m.ip
		}
	}
	d.s.mu.Unlock()
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, i := range d.images {
		from, to := awake[i.machine], awake[i.peer.machine]
		switch {
		case i.peer.peer != i: // they cannot be connected
		case from == "" || to == "" || d.s.net.IsCut(from, to, "drbd") || d.s.net.IsCut(to, from, "drbd"):
			i.LoseLink(&i.peer.Copy)
		case i.IsSynced():
			i.hasFailed = false
		case d.rng.odds(10):
			drbdmodel.CatchUp(&i.Copy, &i.peer.Copy)
		case d.rng.odds(10):
			drbdmodel.ShakeHands(&i.Copy, &i.peer.Copy)
		case d.rng.odds(10):
			i.OverwriteAfterSplitBrain(&i.peer.Copy)
		}
	}
}

// isUsedBy reports whether a life executes with the image's volume on the image's machine.
func (i *mirrorImage) isUsedBy(l simproc.Life) bool {
	return l.Node == i.machine.name && !l.Start.IsZero() && slices.Contains(l.Volumes, i.volume)
}

// confirmWrites lets each program write to its volumes, and checks that its copies have all confirmed writes (P29).
func (d *devices) confirmWrites() {
	for _, l := range d.s.procs.Running() {
		for _, i := range d.images {
			if i.isUsedBy(l) && !i.machine.procs.IsFrozen() && !d.confirmWrite(i) {
				d.s.failf("P29: %s runs on %s, whose copy of %s lacks a confirmed write", l.Path, l.Node, i.volume)
			}
		}
	}
}

// confirmWrite writes to one device. The machines that are no longer part of the mirror miss the write too.
func (d *devices) confirmWrite(i *mirrorImage) (wasCurrent bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	isConfirmed, wasCurrent := i.ConfirmWrite(&i.peer.Copy)
	for _, other := range d.images {
		if isConfirmed && other.volume == i.volume && other != i && other != i.peer {
			other.HasAll = false
		}
	}
	if !wasCurrent { // each loss is reported once, so that its story stays in the trace
		i.HasAll, i.peer.HasAll = true, true
	}
	return wasCurrent
}

// lacksMount reports whether a start must wait, because one of its mirrored volumes is not mounted on the machine.
func (m *machine) lacksMount(l agent.Launch) bool {
	if l.Program.Mirror == 0 {
		return false
	}
	d := m.s.devices
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(simproc.VolumesOf(l), func(volume string) bool { return !d.find(m.name, volume).IsMounted })
}

// removeDevices is called when a machine loses its power, or its node is stopped.
func (m *machine) removeDevices() {
	d := m.s.devices
	if d == nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, volume := range mirroredVolumes {
		i := d.find(m.name, volume)
		i.RemoveDevice(&i.peer.Copy)
	}
}

// failDisk detaches an image, and reports whether it has. It spares a volume that has not recovered from its last disk
// error, because an operator must choose a copy after errors of both disks.
func (d *devices) failDisk(m *machine, volume string, hangsFor time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	i := d.find(m.name, volume)
	if i.Disk == steps.Diskless || i.hasFailed || i.peer.hasFailed {
		return false
	}
	i.FailDisk(&i.peer.Copy)
	i.hasFailed, i.hangsUntil = true, time.Now().Add(hangsFor)
	return true
}

// setHung makes the disk of a machine hang, or answer again. Meanwhile its agent reports the fault, and changes no device.
func (d *devices) setHung(m *machine, isHung bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.isHung[m] = isHung
}

// describeDisk returns the fault that the agent of a machine reports, or "".
func (d *devices) describeDisk(m *machine) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isHung[m] {
		return "its disk hangs"
	}
	return ""
}

// mirrorAgent is the part of a process that keeps the images of its machine.
type mirrorAgent struct {
	*devices
	p        *process
	exchange *exchange.Exchange
	plan     atomic.Pointer[steps.Plan] // the newest plan; it is replaced with devices.mu held
}

// runMirrors starts both sides of the requests about mirrors. They end with ctx.
func (p *process) runMirrors(ctx context.Context) {
	s := p.m.s
	releases := cmp.Or(p.shipping, leader.New(leader.Config{})) // without stores, nothing is released
	a := &mirrorAgent{devices: s.devices, p: p, exchange: exchange.New(p.m.id, p.node, releases, func() bool { return false })}
	a.plan.Store(&steps.Plan{})
	port, self := p.node.MirrorListener(), record.Host{Key: "key of " + p.m.name, Endpoint: p.self().API}
	s.wg.Go(func() { a.exchange.Serve(ctx, port) })
	s.wg.Go(func() {
		for ctx.Err() == nil {
			var change *record.Change
			if plan := a.plan.Load(); plan.Digest != "" && plan.Self.Endpoint != self.Endpoint {
				change = &record.Change{Op: record.Register, Host: &self}
			}
			if !a.askLeader(ctx, change) {
				wait(ctx.Done(), 2*watchInterval)
			}
		}
	})
	for _, volume := range mirroredVolumes {
		w := &imageWorker{mirrorAgent: a, image: a.find(p.m.name, volume)}
		s.wg.Go(func() {
			for wait(ctx.Done(), watchInterval) {
				for w.takeStep(ctx) {
				}
			}
		})
	}
}

// askLeader stores a new plan, and reports whether the leader has answered and has committed the change, which may be nil.
func (a *mirrorAgent) askLeader(ctx context.Context, change *record.Change) bool {
	known := a.plan.Load()
	reports := make([]steps.Report, len(known.Tasks)) // the leader answers sooner if the node has images
	plan, err := a.exchange.Send(ctx, steps.Request{Change: change, Known: known.Digest, Reports: reports, Fault: a.describeDisk(a.p.m)})
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil && !plan.IsOlderThan(a.plan.Load()) {
		a.plan.Store(&plan)
	}
	return err == nil && !plan.IsRefused
}

// imageWorker keeps one image.
type imageWorker struct {
	*mirrorAgent
	image *mirrorImage
	// announced is 1 plus the epoch in which the mounted volume was announced.
	announced uint64
}

// takeStep takes the next step, and reports whether there was one and it has succeeded.
func (w *imageWorker) takeStep(ctx context.Context) bool {
	w.p.m.gate.wait()
	t, step, mustAnnounce := w.decideStep()
	if mustAnnounce && w.proposeChange(ctx, t, record.Mounted) {
		w.announced = t.Epoch + 1
	}
	if step.Op != "" && !w.proposeChange(ctx, t, step.Op) {
		return false
	}
	for _, command := range step.Commands {
		wait(ctx.Done(), time.Duration(w.p.m.randomFraction()*float64(30*time.Millisecond)))
		w.p.m.gate.wait()
		users, ok := w.runCommand(t, command)
		if !ok {
			return false
		}
		w.s.notef("%s, %s: %s", w.p.m.name, w.image.volume, command)
		for _, l := range users {
			w.p.m.procs.Kill(l.Path, "SIGKILL")
		}
	}
	return step.Op != "" || len(step.Commands) > 0
}

// decideStep reads the plan and then the device. It also fills a new image and mounts the volume, which take no time.
func (w *imageWorker) decideStep() (t steps.Task, step steps.Step, mustAnnounce bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	i, plan := w.image, w.plan.Load()
	at := slices.IndexFunc(plan.Tasks, func(t steps.Task) bool { return t.Volume == i.volume })
	if w.p.dead.Load() || plan.Digest == "" || w.isHung[i.machine] || time.Now().Before(i.hangsUntil) || at < 0 && i.Device == (steps.Device{}) {
		return t, step, false
	}
	if at < 0 {
		return t, steps.Step{Commands: []steps.Command{steps.GiveUp}}, false
	}
	t = plan.Tasks[at]
	if t.Early == record.EarlyCopyRunning {
		return t, steps.Step{Op: record.EndEarlyCopy}, false
	}
	if t.Phase == record.Plain {
		return t, step, false
	}
	if t.Phase == record.Filling {
		i.id, i.HasAll = t.ID, true
		return t, steps.Step{Op: record.Converted}, false
	}
	local := i.Local()
	local.HasImage, local.IsAnnounced = i.id == t.ID, w.announced == t.Epoch+1
	mustAnnounce = steps.MustMount(t, local)
	i.IsMounted = i.IsMounted || mustAnnounce
	step = steps.Next(t, local)
	if step.Op == record.Renew {
		i.Rejections = 0
	}
	return t, step, mustAnnounce
}

// proposeChange reports whether the change has been committed.
func (w *imageWorker) proposeChange(ctx context.Context, t steps.Task, op record.Op) bool {
	c := record.Change{Op: op, Volume: t.Volume, ID: t.ID, Epoch: t.Epoch, Version: t.Version, Number: t.Move}
	if op == record.Converted || op == record.EndEarlyCopy {
		c.Number = t.ID
	}
	isCommitted := w.askLeader(ctx, &c)
	if isCommitted {
		w.s.notef("%s, %s: committed %s at version %d", w.p.m.name, t.Volume, op, t.Version)
		w.s.countEffectiveFault("mirror: " + string(op))
	}
	return isCommitted
}

// runCommand runs a command on the device, and returns the lives that the command kills.
func (w *imageWorker) runCommand(t steps.Task, command steps.Command) (killed []simproc.Life, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := w.image
	users := slices.DeleteFunc(w.s.procs.Running(), func(l simproc.Life) bool { return !i.isUsedBy(l) })
	switch {
	case w.p.dead.Load(), command == steps.Unmount && len(users) > 0, command == steps.Connect && t.Peer.Key == "":
		return nil, false
	case command == steps.Connect:
		i.peer = w.find(t.Peer.Node, i.volume)
	case command == steps.Reset:
		i.id, killed = t.ID, users
	case command == steps.GiveUp:
		killed = users
	}
	return killed, i.Run(command, &i.peer.Copy, uint8(t.Pair))
}
