package node

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/remote/imagecheck"
	"github.com/selfware/selfware/internal/wire/plan"
)

// imageCheckMaxAge is how long after the leader's last question about images the cluster counts as having images. While it
// has any, the leader asks a node that lacks something every few seconds. A worker node has no other way to know.
const imageCheckMaxAge = 20 * time.Second

// examineImageSupport adds doctor's finding about whether the node has what images need.
func (n *Node) examineImageSupport(r *doctor.Report) {
	if n.runner == nil {
		return
	}
	asked := n.imagesCheckedAt.Load()
	lack := n.runner.Check(runner.Spec{Container: new(oci.Container)})
	clusterHasImages := asked != nil && time.Since(*asked) < imageCheckMaxAge || len(n.runner.Containers()) > 0
	r.Findings = append(r.Findings, imageSupportFinding(lack, clusterHasImages))
	r.CanTryContainer = lack == nil
	if lack == nil {
		closed, _ := uplink.FindClosedChains() // without nftables, the trial container fails and says why
		for _, chain := range closed {
			r.Findings = append(r.Findings, closedChainFinding(chain, clusterHasImages))
		}
		r.Findings = append(r.Findings, n.examineContainerNetwork()...)
		r.Findings = append(r.Findings, checkInitProgram()...)
	}
}

// checkInitProgram returns a note if the node has no init for containers. Most images run without one.
func checkInitProgram() []doctor.Finding {
	if _, err := oci.FindInit(); err == nil {
		return nil
	}
	return []doctor.Finding{doctor.Found(doctor.Note, "init", "it has neither catatonit nor tini-static: a child with init: true cannot start, and Ctrl-C may not end `exec --new`").
		Mend("install the package catatonit, for example with `apt install catatonit`")}
}

// closedChainFinding returns a warning about a firewall's chain if the cluster has images, and otherwise only a note.
func closedChainFinding(chain uplink.ClosedChain, clusterHasImages bool) doctor.Finding {
	level := doctor.Note
	if clusterHasImages {
		level = doctor.Watch
	}
	return doctor.Found(level, "firewall", "the nftables chain %q drops the traffic of containers", chain.Name).
		Mend("add this at the top of the chain, usually in /etc/nftables.conf, and reload the firewall: %s", strings.Join(chain.Lines, "; "))
}

// tryContainer returns a report with only the finding about images, for which it starts a container if the node has what
// that needs.
func (n *Node) tryContainer(ctx context.Context) doctor.Report {
	r := doctor.Machine{}.Begin()
	r.Node, r.Version = n.self.Name, n.self.Version
	n.examineImageSupport(&r)
	if r.CanTryContainer {
		r.Findings = []doctor.Finding{trialFinding(n.runner.TryContainer(ctx))}
	}
	r.Ended = time.Now()
	return r
}

// trialFinding returns the finding for the result of runner.TryContainer. A failure is only a warning, because the machine
// may have runc for other reasons.
func trialFinding(err error) doctor.Finding {
	switch {
	case err == nil:
		return doctor.Found(doctor.OK, imagecheck.Name, "it can run container images: a container with a network has started")
	case errors.Is(err, unix.ENOSPC):
		return doctor.Found(doctor.Note, imagecheck.Name, "no container was started, because the disk of the store is nearly full").
			Mend("free up space on that disk, and run doctor again")
	}
	return doctor.Found(doctor.Watch, imagecheck.Name, "cannot start a container with a network: %v", err).
		Mend("children with an image will fail on this node in the same way; fix the cause, and look in `journalctl -k` for denials by AppArmor or SELinux")
}

// imageSupportFinding returns a warning about a lack if the cluster has images, and otherwise only a note.
func imageSupportFinding(lack error, clusterHasImages bool) doctor.Finding {
	const check = imagecheck.Name
	switch {
	case lack == nil:
		return doctor.Found(doctor.OK, check, "it has the programs that container images need")
	case clusterHasImages:
		return doctor.Found(doctor.Watch, check, "%v", lack)
	}
	return doctor.Found(doctor.Note, check, "%v", lack)
}

// FindImageLacks implements store.Node.
func (s storeNode) FindImageLacks(context.Context) (plan.ImageLacks, error) {
	if s.n.runner == nil {
		return plan.ImageLacks{}, nil // placement gives an embedded node no processes anyway
	}
	s.n.imagesCheckedAt.Store(new(time.Now()))
	findLack := func(c *oci.Container) string {
		if err := s.n.runner.Check(runner.Spec{Container: c}); err != nil {
			return cmp.Or(errors.Unwrap(err), err).Error() // without "this node cannot run images"
		}
		return ""
	}
	return plan.ImageLacks{Runtime: findLack(&oci.Container{HostNetwork: true}), Network: findLack(new(oci.Container))}, nil
}
