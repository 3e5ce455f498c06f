package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/node"
)

// listTime is how long doctor and bundle wait for the list of nodes.
const listTime = 3 * time.Second

// subject is what doctor and bundle look at: a cluster through one of its nodes or, if that does not tell, the
// machine and the data dir of that node.
type subject struct {
	cl    *client.Client // nil: why says why not
	why   error
	nodes []string // this one first, then those in trouble, then the voters

	dir      string
	settings node.Settings
}

func subjectOf(c *cli.Context) (s subject, err error) {
	t, err := findTarget(c)
	if err != nil && c.String("api")+os.Getenv(envAPI) == "" && hasNode(defaultData) {
		t, err = target{data: defaultData}, nil // it is damaged
	}
	if err != nil {
		return s, err
	}
	if s.dir = t.data; s.dir != "" {
		s.settings, _ = node.Load(s.dir) // clientOf says what is wrong
	}
	if s.why = s.connect(c.Context, t); s.why == nil {
		return s, nil
	}
	if s.dir == "" || !hasNode(s.dir) || errors.Is(s.why, fs.ErrPermission) || c.Context.Err() != nil {
		return s, explain(c, s.why)
	}
	s.nodes = []string{cmp.Or(s.settings.Name, "unknown")}
	return s, nil
}

// hasNode tells whether a folder is a data dir, if only a damaged one.
func hasNode(dir string) bool {
	_, noSettings := os.Stat(filepath.Join(dir, "node.json"))
	_, noLog := os.Stat(filepath.Join(dir, "raft"))
	return noSettings == nil || noLog == nil
}

func (s *subject) connect(ctx context.Context, t target) error {
	cl, err := clientOf(t)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, listTime)
	defer cancel()
	nodes, err := cl.Stale().Nodes(ctx)
	switch {
	case err != nil && ctx.Err() != nil:
		return fmt.Errorf("the node gives no answer within %v", listTime)
	case err != nil:
		return err
	case len(nodes) == 0:
		return errors.New("the node has not joined its cluster yet")
	}
	rank := func(n api.NodeStatus) int {
		return slices.Index([]bool{n.ID == s.settings.ID, n.Status != "alive", n.Voter, true}, true)
	}
	slices.SortStableFunc(nodes, func(a, b api.NodeStatus) int { return rank(a) - rank(b) })
	for _, n := range nodes {
		if n.Status != "left" && !slices.Contains(s.nodes, n.Name) {
			s.nodes = append(s.nodes, n.Name)
		}
	}
	s.cl = cl.Stale()
	return nil
}

// examine makes all checks. It fails only if the user may not ask for them.
func (s subject) examine(ctx context.Context) ([]doctor.Finding, error) {
	if s.cl == nil {
		return s.examineHere(ctx), nil
	}
	var refused error
	reports, missing := doctor.Collect(ctx, s.nodes, func(ctx context.Context, name string) (doctor.Report, error) {
		r, err := s.cl.Examine(ctx, name)
		if p := new(api.Problem); name == s.nodes[0] && errors.As(err, &p) && p.Code == api.CodeForbidden {
			refused = problem(p)
		}
		return r, err
	})
	return append(missing, doctor.Compare(reports)...), refused
}

func (s subject) examineHere(ctx context.Context) []doctor.Finding {
	r := node.ExamineDir(ctx, s.dir, s.settings)
	r.Node = s.nodes[0]
	switch p := new(api.Problem); {
	case errors.As(s.why, new(*net.OpError)):
		stopped := doctor.Found(doctor.Act, "node", "%v", notRunning(s.dir, errors.New("its socket is closed")))
		r.Findings = append(r.Findings, cmp.Or(node.WhyStopped(ctx, s.dir, s.settings), stopped))
	case s.settings.Worker() && errors.As(s.why, &p) && p.Code == api.CodeUnauthorized:
		r.Findings = append(r.Findings, doctor.Found(doctor.Note, "node", "a worker node tells nothing about the cluster").Mend("run this on a full node too"))
	default:
		r.Findings = append(r.Findings, doctor.Found(doctor.Act, "node", "%v", s.why))
	}
	return doctor.Compare([]doctor.Report{r})
}
