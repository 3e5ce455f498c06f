package diagnose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/remote/imagecheck"
)

// nodeListTimeout is how long doctor and bundle wait for the list of nodes.
const nodeListTimeout = 3 * time.Second

// inspectionTarget is what doctor and bundle examine. That is a cluster, through one of its nodes. If
// the node does not answer, it is that node's machine and data dir.
type inspectionTarget struct {
	cl         *client.Client // nil if the node does not answer; connectErr has the reason
	connectErr error
	nodes      []string // this node first, then the nodes that are not alive, then the voters

	dir      string
	settings datadir.Settings
}

func findInspectionTarget(c *cli.Context) (s inspectionTarget, err error) {
	t, err := connect.FindTarget(c)
	if err != nil && c.String("api")+os.Getenv(flags.EnvAPI)+flags.ChosenCluster(c) == "" && datadir.Exists(datadir.Default) {
		t, err = connect.Target{Data: datadir.Default}, nil // the data dir is damaged
	}
	if err != nil {
		return s, err
	}
	s.dir = t.Data
	if s.dir != "" {
		s.settings, _ = datadir.LoadSettings(s.dir) // connect.NewClient reports any error
	}
	s.connectErr = s.connectAndListNodes(c.Context, t)
	if s.connectErr == nil {
		return s, nil
	}
	if s.dir == "" || !datadir.Exists(s.dir) || errors.Is(s.connectErr, fs.ErrPermission) || c.Context.Err() != nil {
		return s, connect.ExplainError(c, s.connectErr)
	}
	s.nodes = []string{cmp.Or(s.settings.Name, "unknown")}
	return s, nil
}

func (s *inspectionTarget) connectAndListNodes(ctx context.Context, t connect.Target) error {
	cl, err := connect.NewClient(t)
	if err == nil && t.Login != nil {
		err = t.Login.Connect(ctx, cl)
	}
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, nodeListTimeout)
	defer cancel()
	nodes, err := cl.Stale().Nodes(ctx)
	switch {
	case err != nil && ctx.Err() != nil:
		return fmt.Errorf("the node did not answer within %v", nodeListTimeout)
	case err != nil:
		return err
	case len(nodes) == 0:
		return errors.New("the node has not joined its cluster yet")
	}
	rank := func(n apitype.NodeStatus) int {
		return slices.Index([]bool{n.ID == s.settings.ID, n.Status != apitype.NodeAlive, n.Voter, true}, true)
	}
	slices.SortStableFunc(nodes, func(a, b apitype.NodeStatus) int { return rank(a) - rank(b) })
	for _, n := range nodes {
		if n.Status != apitype.NodeLeft && !slices.Contains(s.nodes, n.Name) {
			s.nodes = append(s.nodes, n.Name)
		}
	}
	s.cl = cl.Stale()
	return nil
}

// runChecks runs all checks of doctor. It fails only if the user is not allowed to request them.
func (s inspectionTarget) runChecks(ctx context.Context) ([]doctor.Finding, error) {
	if s.cl == nil {
		return s.runLocalChecks(ctx), nil
	}
	var refused error
	reports, missing := doctor.Collect(ctx, s.nodes, func(ctx context.Context, name string) (doctor.Report, error) {
		r, err := s.cl.Examine(ctx, name)
		if p := new(apitype.Problem); name == s.nodes[0] && errors.As(err, &p) && p.Code == apitype.CodeForbidden {
			refused = connect.ProblemToError(p)
		}
		return r, err
	})
	imagecheck.TryContainers(ctx, reports, s.cl.TryContainer)
	return append(missing, doctor.Compare(reports)...), refused
}
