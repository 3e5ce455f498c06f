package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/mirror/drbd"
	"github.com/selfware/selfware/internal/mirror/tunnel"
	"github.com/selfware/selfware/internal/shipping/store/host"
)

const (
	mirrorCheck = "mirror"
	// mirrorCheckTimeout limits the checks of the disk and the network, which run at the same time.
	mirrorCheckTimeout = 3 * time.Second
)

// examineMirrors adds to doctor's report whether the node can keep mirrored volumes.
func (n *Node) examineMirrors(ctx context.Context, r *doctor.Report) {
	if err := n.mirrors.local.Check(ctx); err != nil {
		r.Findings = append(r.Findings, doctor.Found(doctor.Note, mirrorCheck, "it cannot keep mirrored volumes: %v", err))
		return
	}
	ctx, cancel := context.WithTimeout(ctx, mirrorCheckTimeout)
	defer cancel()
	r.MirrorPort = &doctor.MirrorPort{Number: n.settings.Port + 2, IsInUse: tunnel.Exists()}
	var checks sync.WaitGroup
	var flushErr error
	checks.Go(func() { flushErr = drbd.CheckFlushes(ctx, host.NearestExisting(n.settings.storeDir(n.dir))) })
	checks.Go(func() { r.MirrorPort.Unanswered = n.newProber().ProbeMirrorPorts(ctx, n.peersToProbe()) })
	for _, peer := range n.mirrors.local.FindUnreachablePeers(ctx) {
		r.Findings = append(r.Findings, doctor.Found(doctor.Act, mirrorCheck, "the tunnel of mirrored volumes to %s/udp does not work", peer.Endpoint).
			Mend("start that node, or open that port in the firewalls between the nodes; a hand-written nftables firewall also needs: iifname %q accept", tunnel.InterfaceName))
	}
	checks.Wait()
	r.Findings = append(r.Findings, flushFinding(flushErr, len(n.mirrors.local.Reports()) > 0))
}

// flushFinding describes a result of drbd.CheckFlushes.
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
