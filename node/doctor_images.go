package node

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/oci"
	"github.com/selfware/selfware/internal/store/plan"
	"github.com/selfware/selfware/runner"
)

// imageCheckMaxAge is how long after the leader's last question about images the cluster counts as having images. While it
// has any, the leader asks a node that lacks something every few seconds. A worker node has no other way to know.
const imageCheckMaxAge = 20 * time.Second

// examineImageSupport returns doctor's finding about whether the node can run images.
func (n *Node) examineImageSupport() []doctor.Finding {
	if n.runner == nil {
		return nil
	}
	asked := n.imagesCheckedAt.Load()
	lack := n.runner.Check(runner.Spec{Container: new(oci.Container)})
	return []doctor.Finding{imageSupportFinding(lack, asked != nil && time.Since(*asked) < imageCheckMaxAge)}
}

// imageSupportFinding returns a warning about a lack if the cluster has images, and otherwise only a note.
func imageSupportFinding(lack error, clusterHasImages bool) doctor.Finding {
	const check = "images"
	switch {
	case lack == nil:
		return doctor.Found(doctor.OK, check, "it can run container images")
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
