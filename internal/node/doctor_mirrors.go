package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/storage/mirror/tunnel"
	"github.com/selfware/selfware/internal/storage/store/host"
)

const (
	mirrorCheck = "mirror"
	// mirrorCheckTimeout is less than doctor waits for a node.
	mirrorCheckTimeout = 2500 * time.Millisecond
)

// beginMirrorChecks begins to check whether the node can keep mirrored volumes. finish adds the results to doctor's report. Call
// it after doctor's own test of the disk, whose flushes must not count.
func (n *Node) beginMirrorChecks(ctx context.Context) (finish func(*doctor.Report)) {
	if err := n.mirrors.local.Check(ctx); err != nil {
		return func(r *doctor.Report) {
			r.Findings = append(r.Findings, doctor.Found(doctor.Note, mirrorCheck, "it cannot keep mirrored volumes: %v", err))
		}
	}
	ctx, cancel := context.WithTimeout(ctx, mirrorCheckTimeout)
	port := &doctor.MirrorPort{Number: n.settings.Port + 2, IsInUse: tunnel.Exists()}
	var probes sync.WaitGroup
	var tunnelFindings []doctor.Finding
	probes.Go(func() { port.Unanswered = n.newProber().ProbeMirrorPorts(ctx, n.peersToProbe()) })
	probes.Go(func() { tunnelFindings = n.examineTunnel(ctx) })
	return func(r *doctor.Report) {
		defer cancel()
		hasMirrors := len(n.mirrors.local.Reports()) > 0
		r.Findings = append(r.Findings, flushFinding(n.mirrors.flushes.Run(ctx, host.NearestExisting(n.settings.storeDir(n.dir))), hasMirrors))
		probes.Wait()
		r.MirrorPort, r.Findings = port, append(r.Findings, tunnelFindings...)
		if hasMirrors {
			r.Findings = append(r.Findings, doctor.Found(doctor.Note, mirrorCheck,
				"if its memory runs out while a mirrored volume is frozen, selfware-guard starts the kernel's OOM killer, which may kill any program"))
		}
	}
}

func (n *Node) examineTunnel(ctx context.Context) (all []doctor.Finding) {
	const remedy = "start that node, or open that port in the firewalls between the nodes; a hand-written nftables firewall also needs " +
		"`iifname %q accept` for incoming traffic, and `oifname %[1]q accept` for outgoing traffic"
	for _, peer := range n.mirrors.local.FindUnreachablePeers(ctx) {
		all = append(all, doctor.Found(doctor.Act, mirrorCheck, "the tunnel of mirrored volumes to %s/udp does not work", peer.Endpoint).
			Mend(remedy, tunnel.InterfaceName).BlameFirewall())
	}
	return all
}

// flushFinding describes a result of drbd.FlushCheck.
func flushFinding(err error, hasMirrors bool) doctor.Finding {
	switch {
	case err == nil:
		return doctor.Found(doctor.OK, mirrorCheck, "it can keep mirrored volumes, and writes to an image reach the disk")
	case !errors.Is(err, drbd.ErrNoFlush):
		return doctor.Found(doctor.Note, mirrorCheck, "it can keep mirrored volumes, but cannot check that writes to an image reach the disk: %v", err)
	}
	level := doctor.Note
	if hasMirrors {
		level = doctor.Act
	}
	return doctor.Found(level, mirrorCheck, "%v, so a mirrored volume can lose confirmed writes in a power cut", err).
		Mend("mount the file system of the store without nobarrier or barrier=0, or start the node with another --store")
}
