package node

import (
	"slices"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/supervisor/health"
)

// maxLivenessNotices leaves room for the other notices of a node whose children all fail.
const maxLivenessNotices = notice.MaxPerNode / 2

// livenessNotices lists the children that are being stopped as unhealthy, and then those whose liveness check only warns.
func livenessNotices(all []runner.Process) []notice.Notice {
	var stopping, warned []notice.Notice
	for _, p := range all {
		ref, isChild := agent.ParseKey(p.Key)
		n := notice.Notice{Subject: ref.Path, Epoch: uint64(ref.Epoch)}
		switch {
		case !isChild || p.Health != health.KindUnhealthy.String():
		case p.Severity == string(health.Warning):
			n.Kind, n.Detail = notice.LivenessFailing, p.Reason
			warned = append(warned, n)
		case p.NotReady != "": // otherwise it is a function that does not return after an ordinary stop
			n.Kind, n.Detail = notice.Unhealthy, p.NotReady
			stopping = append(stopping, n)
		}
	}
	notices := slices.Concat(stopping, warned)
	return notices[:min(len(notices), maxLivenessNotices)]
}
