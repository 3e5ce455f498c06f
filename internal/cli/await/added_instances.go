package await

import (
	"context"
	"errors"
	"net/http"
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/tree"
)

// This file has what `instances add --wait` requires beyond the other commands: each of its instances must serve.

// addedInstances are the instances that the command names, whether or not the pool had them before.
type addedInstances struct {
	cl    *client.Client
	paths []string
	// port is the name of the first TCP port on which the template must listen. It is empty if there is none.
	port string
	// hasHTTPS is true if the pool has a URL that needs certificates.
	hasHTTPS bool
	// began is when the command was accepted.
	began time.Time
	// accepting has the run of each instance that was last seen to accept connections.
	accepting map[string]uint64
}

// newAddedInstances takes the paths of instances of one pool.
func newAddedInstances(ctx context.Context, cl *client.Client, paths []string) *addedInstances {
	a := &addedInstances{cl: cl, paths: paths, began: time.Now(), accepting: make(map[string]uint64)}
	if len(paths) == 0 {
		return a
	}
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	file, _ := treefile.FetchRunning(ctx, cl, tree.TreeName(paths[0])) // without the file, the status of an instance decides
	file.EachProgram(func(child string, p *tree.Program) {
		i := slices.IndexFunc(p.Ports, func(port tree.Port) bool { return !port.Optional && port.Protocol != tree.ProtocolUDP })
		if child == path.Dir(paths[0]) && i >= 0 {
			a.port = p.Ports[i].Name
		}
	})
	a.hasHTTPS = slices.ContainsFunc(file.Routes(), func(r site.Route) bool { return r.Secure && r.Child() == path.Dir(paths[0]) })
	return a
}

// requireServing corrects the progress of the instances. An instance that has finished or is gone has failed. An instance that
// waits for its node, or does not accept connections yet, is busy.
func (a *addedInstances) requireServing(ctx context.Context, p childrenProgress) childrenProgress {
	exists := make(map[string]bool)
	for _, ch := range p.all {
		exists[ch.Path] = true
		switch ch.Status {
		case tree.PhaseFinished:
			ch.Reason = "its program has exited, and runs again after `" + cmdline.Format("start", ch.Path) + "`"
			p.failed = append(p.failed, ch)
		case tree.PhaseAway:
			p.busy = append(p.busy, ch)
		}
	}
	for _, instance := range a.paths {
		if !exists[instance] {
			p.failed = append(p.failed, apitype.ChildStatus{Path: instance, Status: apitype.PhaseRemoved, Reason: "its pool no longer has that name"})
		}
	}
	var serving []apitype.ChildStatus
	for _, ch := range p.ready {
		if a.acceptsConnections(ctx, ch) {
			serving = append(serving, ch)
		} else {
			ch.NotReady = "it accepts no connections at its port " + a.port
			p.busy = append(p.busy, ch)
		}
	}
	p.ready = serving
	return p
}

// acceptsConnections asks a node whether a client would reach a ready instance. A program without a health check counts as ready
// before it listens. A node that serves no ports cannot tell, and the result is then true.
func (a *addedInstances) acceptsConnections(ctx context.Context, ch apitype.ChildStatus) bool {
	if a.port == "" || a.accepting[ch.Path] == ch.Epoch {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	body, err := a.cl.Stream(ctx, http.MethodGet, "/v1/ports/"+ch.Path+":"+a.port+"/health", nil, "", nil)
	if err != nil {
		refusal, isAnswer := errors.AsType[*apitype.Problem](err)
		return isAnswer && refusal.Status == http.StatusNotFound
	}
	body.Close()
	a.accepting[ch.Path] = ch.Epoch
	return true
}
