package api

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/view"
)

type snapshotInput struct {
	By      string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded in the events"`
	Replace bool   `query:"replace" doc:"Allow the state of another cluster to replace the trees of this one"`
	RawBody []byte `contentType:"application/octet-stream" required:"true" doc:"A sealed snapshot"`
}

func (s *Server) restoreSnapshot(ctx context.Context, in *snapshotInput) (*answer[apitype.Done], error) {
	return s.restoreBackup(apitype.Restore{Snapshot: in.RawBody, Replace: in.Replace}, func(state []byte) error {
		return s.cluster.RestoreSnapshot(Written{By: in.By}.withAuthor(ctx), state)
	})
}

// restoreBackup checks a request for a restore, calls install to carry it out, and describes the result.
func (s *Server) restoreBackup(in apitype.Restore, install func(state []byte) error) (*answer[apitype.Done], error) {
	state, err := apitype.OpenSnapshot(in.Snapshot)
	if err != nil {
		return nil, err
	}
	saved, err := apitype.DescribeSnapshot(state)
	if err != nil {
		return nil, badRequest("%v", err)
	}
	what := "the snapshot is restored"
	here, trees := s.clusterIDAndTrees()
	if here != saved.ClusterID {
		if len(trees) > 0 && !in.Replace {
			return nil, newProblem(http.StatusConflict, apitype.CodeRefused, fmt.Sprintf(
				"cannot restore a snapshot of cluster %q: this is %q, and has trees (%s); add --replace to stop and replace them",
				saved.ClusterID, here, strings.Join(trees, ", ")))
		}
		what += fmt.Sprintf("; this cluster keeps its nodes and now has %s from cluster %s", textutil.Count(len(saved.Trees), "tree", "trees"), saved.ClusterID)
	}
	if err := install(state); err != nil {
		return nil, s.toProblemWithDefault(err, apitype.CodeRefused)
	}
	lines := []string{what}
	if here != saved.ClusterID {
		lines = append(lines, s.describeForeignRestore(in, saved)...)
	}
	return s.doneAnswer(strings.Join(lines, "\n")), nil
}

func (s *Server) clusterIDAndTrees() (id string, trees []string) {
	s.cluster.Machine().View(func(v fsm.View) { id, trees = v.ClusterID(), v.TreeNames() })
	return id, trees
}

// Stored answers some of the reads of package client from a state that no node is serving, such as the
// state in a data dir.
type Stored struct{ Machine *fsm.Machine }

func readStored[T any](s Stored, build func(*stateReader) (T, error)) (body T, err error) {
	s.Machine.View(func(v fsm.View) { body, err = build(&stateReader{v: v, names: nodeNamesOf(v)}) })
	return body, err
}

// Status returns the status as of the last log entry. It shows no leader and no voters.
func (s Stored) Status(context.Context) (apitype.Status, error) {
	return readStored(s, func(p *stateReader) (apitype.Status, error) {
		st := p.clusterStatus()
		st.Cluster.AsOf = time.UnixMilli(p.v.Wall()).UTC()
		return st, nil
	})
}

// Problems lists what was wrong at the time of the last log entry.
func (s Stored) Problems(context.Context) (view.Overview, error) {
	return readStored(s, func(p *stateReader) (view.Overview, error) {
		return problems.Summarize(p.v, problems.Reports{}, p.v.Clock()), nil
	})
}

// Why returns the decisions about a path.
func (s Stored) Why(_ context.Context, path string) (apitype.Why, error) {
	return readStored(s, func(p *stateReader) (apitype.Why, error) { return p.explainChildState(path) })
}

// Spec returns the file of a tree.
func (s Stored) Spec(_ context.Context, name string) (string, error) {
	return readStored(s, func(p *stateReader) (string, error) {
		t, _, err := p.findChild(name)
		if err != nil {
			return "", err
		}
		return string(spec.Format(t.Spec())), nil
	})
}

// Events returns the latest events. It ignores the position argument.
func (s Stored) Events(_ context.Context, _ string, limit int) ([]apitype.Event, error) {
	return readStored(s, func(p *stateReader) (events []apitype.Event, _ error) {
		records, _ := p.v.Records(0, -1, fsm.MaxRecords)
		for _, r := range records[max(0, len(records)-limit):] {
			events = append(events, p.convertEvent(r))
		}
		return events, nil
	})
}
