package imagecheck

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/doctor"
)

const (
	// Name is the name of the check that says whether a node can run container images.
	Name = "images"
	// containerTimeout limits the wait for a node that starts a container. The node itself gives up earlier.
	containerTimeout = 3 * time.Minute
)

// TryContainers asks each node whose report has CanTryContainer to start a container, concurrently. The findings of the
// answer replace the node's finding about images. This is a step of its own, because it may take much longer than the
// other checks, and would disturb their measurements.
func TryContainers(ctx context.Context, reports []doctor.Report, try func(ctx context.Context, node string) (doctor.Report, error)) {
	ctx, cancel := context.WithTimeout(ctx, containerTimeout)
	defer cancel()
	var asking sync.WaitGroup
	for i := range reports {
		r := &reports[i]
		if !r.CanTryContainer {
			continue
		}
		asking.Go(func() {
			answer, err := try(ctx, r.Node)
			if err != nil && ctx.Err() != nil {
				err = fmt.Errorf("no answer within %v", containerTimeout)
			}
			if err != nil {
				answer.Findings = []doctor.Finding{doctor.Found(doctor.Watch, Name, "cannot tell whether it can start a container: %v", err).Mend("run `selfware-node doctor` on its machine")}
			}
			r.Findings = append(slices.DeleteFunc(r.Findings, func(f doctor.Finding) bool { return f.Check == Name }), answer.Findings...)
		})
	}
	asking.Wait()
}
