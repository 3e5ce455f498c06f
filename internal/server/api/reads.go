package api

import (
	"context"
	"net/http"
	"runtime"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/priority"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// ensureFresh ensures that a read sees everything acknowledged before it (P6), unless the client accepts
// a stale answer.
func (s *localState) ensureFresh(ctx context.Context, in Asked) error {
	if in.Stale {
		return nil
	}
	return s.cluster.Verify(ctx)
}

// answerRead answers a read with the result of build, after making sure that the state is fresh enough.
func (s *localState) answerRead[T any](ctx context.Context, in Asked, build func(*stateReader) (T, error)) (*answer[T], error) {
	if err := s.ensureFresh(ctx, in); err != nil {
		return nil, err
	}
	return s.answerFromState(in, build)
}

// answerLargeRead is like answerRead, for a read that covers all children. Such reads run one at a time,
// so that the leader of a large cluster keeps a processor free, and nothing is computed for a client
// that has given up.
func (s *Server) answerLargeRead[T any](ctx context.Context, in Asked, build func(*stateReader) (T, error)) (*answer[T], error) {
	if err := s.ensureFresh(ctx, in); err != nil {
		return nil, err
	}
	done, err := s.capacity.listing.waitForTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	defer priority.RestSince(ctx, time.Now())
	return s.answerFromState(in, build)
}

func (s *localState) answerFromState[T any](in Asked, build func(*stateReader) (T, error)) (*answer[T], error) {
	var a answer[T]
	var err error
	a.Index = s.readStateFor(in, func(p *stateReader) { a.Body, err = build(p) })
	if err != nil {
		return nil, err
	}
	return &a, nil
}

func (s *Server) getStatus(ctx context.Context, in *Asked) (*answer[apitype.Status], error) {
	a, err := s.answerLargeRead(ctx, *in, func(p *stateReader) (apitype.Status, error) { return p.clusterStatus(), nil })
	if err == nil {
		s.monitoring.addSleepToTrees(ctx, a.Body.Trees...)
	}
	return a, err
}

func (s *Server) getNodes(ctx context.Context, in *Asked) (*answer[[]apitype.NodeStatus], error) {
	return s.answerRead(ctx, *in, func(p *stateReader) ([]apitype.NodeStatus, error) { return p.nodeStatuses(), nil })
}

func (s *Server) getTrees(ctx context.Context, in *Asked) (*answer[[]apitype.TreeStatus], error) {
	a, err := s.answerLargeRead(ctx, *in, func(p *stateReader) ([]apitype.TreeStatus, error) {
		trees := p.treeStatuses()
		for i := range trees {
			trees[i].HasEncrypted = p.hasEncryptedValues(trees[i].Name)
		}
		return trees, nil
	})
	if err == nil {
		s.monitoring.addSleepToTrees(ctx, a.Body...)
	}
	return a, err
}

func (s *Server) getTree(ctx context.Context, in *treeNameInput) (*answer[apitype.TreeStatus], error) {
	a, err := s.answerRead(ctx, in.Asked, func(p *stateReader) (apitype.TreeStatus, error) {
		t := p.v.Tree(in.Name)
		if t == nil {
			return apitype.TreeStatus{}, notFound("there is no tree %q", in.Name)
		}
		return p.treeStatus(t, true), nil
	})
	if err == nil {
		s.monitoring.addSleepToTrees(ctx, a.Body)
	}
	return a, err
}

type rawAnswer struct {
	Index       uint64 `header:"X-Selfware-Index"`
	ContentType string `header:"Content-Type"`
	ETag        string `header:"ETag" doc:"Identifies this version of the file, for If-Match"`
	Body        []byte
}

func (s *Server) getSpec(ctx context.Context, in *treeNameInput) (*rawAnswer, error) {
	old, index, err := s.readTreeSpec(ctx, in.Asked, in.Name)
	switch {
	case err != nil:
		return nil, err
	case old == nil:
		return nil, notFound("there is no tree %q", in.Name)
	}
	shown := *old
	if rights, _, err := s.admission.lookUpRights(ctx, s.cluster.Machine()); err != nil || rights.Role < access.Admin || rights.Tree != "" {
		shown = spec.HideRepositoryPasswords(shown)
	}
	return &rawAnswer{Index: index, ContentType: "application/yaml", ETag: `"` + fsm.Tag(*old) + `"`, Body: spec.Format(shown)}, nil
}

// readTreeSpec returns the specification of a tree; nil if there is no such tree. A specification
// never changes, so it may be used after the View.
func (s *Server) readTreeSpec(ctx context.Context, in Asked, name string) (old *tree.Spec, index uint64, err error) {
	if err := s.ensureFresh(ctx, in); err != nil {
		return nil, 0, err
	}
	old, index = s.findTreeSpec(in, name)
	return old, index, nil
}

// findTreeSpec is readTreeSpec for a request that has made sure that the state is fresh enough.
func (s *Server) findTreeSpec(in Asked, name string) (old *tree.Spec, index uint64) {
	s.machineFor(s.stateWithoutLeader(in)).View(func(v fsm.View) {
		index = v.Index()
		if t := v.Tree(name); t != nil {
			old = new(t.Spec())
		}
	})
	return old, index
}

// PathInput is the input of a read about one path.
type PathInput struct {
	Asked
	Path string `query:"path" required:"true" maxLength:"8192" doc:"Path of a worker, a supervisor or a tree" example:"shop/web/api"`
}

func (s *Server) getWhy(ctx context.Context, in *PathInput) (*answer[apitype.Why], error) {
	reports := s.shipping.Reports()
	a, err := s.answerRead(ctx, in.Asked, func(p *stateReader) (apitype.Why, error) {
		w, err := p.explainChildState(in.Path)
		w.Mirrors = s.newVolumeLister(p, reports).listMirrorsOf(in.Path)
		if err == nil && mayReadTreeFiles(ctx) {
			w.Command, w.Dir = p.commandOf(in.Path)
		}
		return w, err
	})
	if err == nil {
		s.monitoring.addSleep(ctx, &a.Body.Child)
		s.markNotReady(ctx, a.Body.Ports)
	}
	return a, err
}

// commandOf returns the command and the folder that a worker runs with, or nothing for other paths.
func (p *stateReader) commandOf(path string) (command []string, dir string) {
	c, ok := p.v.Tree(tree.TreeName(path)).Find(path)
	if !ok || !c.Worker() {
		return nil, ""
	}
	return c.Spec().Program.Command(), c.Spec().Program.Dir
}

type epochInput struct {
	Asked
	Path string `path:"path" maxLength:"8192" doc:"Path of a worker, with its slashes as they are or as %2F" example:"shop/web/api"`
}

func (s *Server) getEpoch(ctx context.Context, in *epochInput) (*answer[apitype.Epoch], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) (apitype.Epoch, error) { return p.currentEpoch(in.Path) })
}

func (s *Server) getPeers(ctx context.Context, in *Asked) (*answer[[]apitype.Peer], error) {
	return s.answerRead(ctx, *in, func(p *stateReader) ([]apitype.Peer, error) {
		list := []apitype.Peer{}
		for _, id := range sortedKeys(p.peers) {
			list = append(list, apitype.Peer{
				ID: id, Name: p.names.nameOf(id), Address: p.peers[id].Address, Voter: p.peers[id].Voter, Leader: id == p.leader,
				Behind: p.peers[id].entriesBehind(),
			})
		}
		return list, nil
	})
}

type healthAnswer struct {
	Status int
	Body   apitype.Health
}

func (s *Server) getHealth(context.Context, *struct{}) (*healthAnswer, error) {
	leader, _ := s.cluster.Leader()
	h := &healthAnswer{Status: http.StatusOK}
	h.Body = apitype.Health{
		Status: apitype.HealthOK, Node: s.cfg.Self.Name, Leader: s.currentNodeNames().nameOf(leader), Leads: s.cluster.Leads(), Index: s.replicaIndex(),
	}
	if leader == "" {
		h.Status, h.Body.Status = http.StatusServiceUnavailable, apitype.HealthNoLeader
	}
	return h, nil
}

func (s *Server) getVersion(context.Context, *struct{}) (*answer[apitype.Version], error) {
	return &answer[apitype.Version]{s.replicaIndex(), apitype.Version{Version: s.cfg.Version, Go: runtime.Version(), Schema: release.Schema, Level: fsm.MaxLevel}}, nil
}

// getHash encodes the whole state, so only one call runs at a time.
func (s *Server) getHash(ctx context.Context, _ *struct{}) (*answer[apitype.Hash], error) {
	done, err := s.capacity.hashing.waitForTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	defer priority.RestSince(ctx, time.Now())
	index, sum, err := s.cluster.Machine().Hash()
	if err != nil {
		return nil, err
	}
	return &answer[apitype.Hash]{index, apitype.Hash{Index: index, Hash: sum}}, nil
}

// LastKnown is the last state that a node knows to be committed.
type LastKnown struct {
	Machine *fsm.Machine
	// AsOf is when the state was committed, as far as the node knows.
	AsOf time.Time
	// Alive has the ids of the nodes that gossip finds alive now.
	Alive map[string]bool
}

// leaderlessState is a LastKnown together with the processes that the answering node runs.
type leaderlessState struct {
	LastKnown
	self   string
	pids   map[string]int  // by path
	asleep map[string]bool // by path
}

// correctLocalChild updates the status of a child on the answering node from the processes that really
// run. Without a leader, the node restarts some children by itself and stops others, so the last known
// state may be wrong.
func (k *leaderlessState) correctLocalChild(st *apitype.ChildStatus, c tree.Status) {
	if k == nil || c.Node != k.self || c.PID == 0 || k.asleep[c.Path] {
		return
	}
	st.PID = k.pids[c.Path]
	if st.PID == 0 {
		st.Status, st.Reason = tree.PhasePending, "it has exited, and only a leader can start it again"
	}
}
