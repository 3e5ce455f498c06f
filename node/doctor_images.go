package node

import (
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/oci"
	"github.com/selfware/selfware/runner"
)

// examineImageSupport returns doctor's finding about whether the node can run images. A cluster without images is fine
// without that, so a lack is only a note.
func (n *Node) examineImageSupport() []doctor.Finding {
	const check = "images"
	if n.runner == nil {
		return nil
	}
	if err := n.runner.Check(runner.Spec{Container: new(oci.Container)}); err != nil {
		return []doctor.Finding{doctor.Found(doctor.Note, check, "%v", err)}
	}
	return []doctor.Finding{doctor.Found(doctor.OK, check, "it can run container images")}
}
