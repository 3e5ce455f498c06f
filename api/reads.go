package api

import (
	"context"
	"net/http"
	"runtime"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// fresh ensures that a read sees everything acknowledged before it (P6), unless the client
// accepts a stale answer.
func (s *Server) fresh(ctx context.Context, in Asked) error {
	if in.Stale {
		return nil
	}
	return s.cfg.Cluster.Verify(ctx)
}

// look answers a read.
func look[T any](ctx context.Context, s *Server, in Asked, see func(*picture) (T, error)) (*answer[T], error) {
	if err := s.fresh(ctx, in); err != nil {
		return nil, err
	}
	return answerFrom(s, in, see)
}

// lookAtAll is look for a read of all children. They take turns, so that they leave a large cluster's leader a
// processor, and nothing is computed for a client that has given up.
func lookAtAll[T any](ctx context.Context, s *Server, in Asked, see func(*picture) (T, error)) (*answer[T], error) {
	if err := s.fresh(ctx, in); err != nil {
		return nil, err
	}
	done, err := s.capacity.listing.wait(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	return answerFrom(s, in, see)
}

func answerFrom[T any](s *Server, in Asked, see func(*picture) (T, error)) (*answer[T], error) {
	var a answer[T]
	var err error
	a.Index = s.pictureFor(in, func(p *picture) { a.Body, err = see(p) })
	if err != nil {
		return nil, err
	}
	return &a, nil
}

func (s *Server) getStatus(ctx context.Context, in *Asked) (*answer[Status], error) {
	return lookAtAll(ctx, s, *in, func(p *picture) (Status, error) { return p.status(), nil })
}

func (s *Server) getNodes(ctx context.Context, in *Asked) (*answer[[]NodeStatus], error) {
	return look(ctx, s, *in, func(p *picture) ([]NodeStatus, error) { return p.nodes(), nil })
}

func (s *Server) getTrees(ctx context.Context, in *Asked) (*answer[[]TreeStatus], error) {
	return lookAtAll(ctx, s, *in, func(p *picture) ([]TreeStatus, error) { return p.trees(), nil })
}

func (s *Server) getTree(ctx context.Context, in *named) (*answer[TreeStatus], error) {
	return look(ctx, s, in.Asked, func(p *picture) (TreeStatus, error) {
		t := p.v.Tree(in.Name)
		if t == nil {
			return TreeStatus{}, notFound("there is no tree %q", in.Name)
		}
		return p.tree(t, true), nil
	})
}

type text struct {
	Index       uint64 `header:"X-Selfware-Index"`
	ContentType string `header:"Content-Type"`
	ETag        string `header:"ETag" doc:"Identifies this version of the file, for If-Match"`
	Body        []byte
}

func (s *Server) getSpec(ctx context.Context, in *named) (*text, error) {
	old, index, err := s.specOf(ctx, in.Asked, in.Name)
	switch {
	case err != nil:
		return nil, err
	case old == nil:
		return nil, notFound("there is no tree %q", in.Name)
	}
	return &text{Index: index, ContentType: "application/yaml", ETag: `"` + fsm.Tag(*old) + `"`, Body: spec.Format(*old)}, nil
}

// specOf returns the specification of a tree; nil if there is no such tree. A specification
// never changes, so it may be used after the View.
func (s *Server) specOf(ctx context.Context, in Asked, name string) (old *tree.Spec, index uint64, err error) {
	if err := s.fresh(ctx, in); err != nil {
		return nil, 0, err
	}
	s.machine(s.known(in)).View(func(v fsm.View) {
		index = v.Index()
		if t := v.Tree(name); t != nil {
			sp := t.Spec()
			old = &sp
		}
	})
	return old, index, nil
}

type planInput struct {
	Asked
	File
}

func (s *Server) plan(ctx context.Context, in *planInput) (*answer[Plan], error) {
	next, err := spec.Parse("tree.yaml", in.RawBody)
	if err != nil {
		return nil, err
	}
	p, index, err := s.planOf(ctx, in.Asked, &next, nil)
	if err != nil {
		return nil, err
	}
	return &answer[Plan]{index, p}, nil
}

// planOf returns what applying a tree would change, together with others or alone.
func (s *Server) planOf(ctx context.Context, in Asked, next *tree.Spec, others map[string]*tree.Spec) (Plan, uint64, error) {
	old, index, err := s.specOf(ctx, in, next.Name)
	if err != nil {
		return Plan{}, 0, err
	}
	var level int
	s.cfg.Cluster.Machine().View(func(v fsm.View) { level = v.Level() })
	changes := spec.DiffAt(old, next, level)
	if changes == nil {
		changes = []spec.Change{}
	}
	notes := slices.Concat(s.refusal(next, others), spec.Reasons(changes), s.scaleNotes(next), s.unfitNotes(next.Name), s.notes(next, others))
	notes = append(notes, scheduleNotes(next, changes, time.Now())...)
	tag := fsm.TagNone
	if old != nil {
		tag = fsm.Tag(*old)
	}
	return Plan{Tree: next.Name, New: old == nil, Tag: tag, Changes: changes, Notes: notes}, index, nil
}

// refusal notes that an apply would be refused, and why.
func (s *Server) refusal(next *tree.Spec, others map[string]*tree.Spec) (notes []string) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
		if err := v.Refusal(next, others); err != nil {
			notes = []string{"an apply will be " + err.Error()}
		}
	})
	return notes
}

// PathInput is the input of a read about one path.
type PathInput struct {
	Asked
	Path string `query:"path" required:"true" maxLength:"8192" doc:"Path of a worker, a supervisor or a tree" example:"shop/web/api"`
}

func (s *Server) why(ctx context.Context, in *PathInput) (*answer[Why], error) {
	a, err := look(ctx, s, in.Asked, func(p *picture) (Why, error) { return p.why(in.Path) })
	if err == nil {
		s.markNotReady(ctx, a.Body.Ports)
	}
	return a, err
}

type lifeInput struct {
	Asked
	Path string `path:"path" maxLength:"8192" doc:"Path of a worker, with its slashes as they are or as %2F" example:"shop/web/api"`
}

func (s *Server) epoch(ctx context.Context, in *lifeInput) (*answer[Epoch], error) {
	return look(ctx, s, in.Asked, func(p *picture) (Epoch, error) { return p.epoch(in.Path) })
}

func (s *Server) peers(ctx context.Context, in *Asked) (*answer[[]Peer], error) {
	return look(ctx, s, *in, func(p *picture) ([]Peer, error) {
		list := []Peer{}
		for _, id := range sortedKeys(p.peers) {
			list = append(list, Peer{
				ID: id, Name: p.names.of(id), Address: p.peers[id].Address, Voter: p.peers[id].Voter, Leader: id == p.leader,
				Behind: p.peers[id].behind(),
			})
		}
		return list, nil
	})
}

type healthAnswer struct {
	Status int
	Body   Health
}

func (s *Server) health(context.Context, *struct{}) (*healthAnswer, error) {
	leader, _ := s.cfg.Cluster.Leader()
	h := &healthAnswer{Status: http.StatusOK}
	h.Body = Health{
		Status: "ok", Node: s.cfg.Self.Name, Leader: s.names().of(leader), Leads: s.cfg.Cluster.Leads(), Index: s.index(),
	}
	if leader == "" {
		h.Status, h.Body.Status = http.StatusServiceUnavailable, "no_leader"
	}
	return h, nil
}

func (s *Server) version(context.Context, *struct{}) (*answer[Version], error) {
	return &answer[Version]{s.index(), Version{Version: s.cfg.Version, Go: runtime.Version(), Schema: fsm.Schema, Level: fsm.MaxLevel}}, nil
}

// hash encodes the whole state, so only one runs at a time.
func (s *Server) hash(ctx context.Context, _ *struct{}) (*answer[Hash], error) {
	done, err := s.capacity.hashing.wait(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	index, sum, err := s.cfg.Cluster.Machine().Hash()
	if err != nil {
		return nil, err
	}
	return &answer[Hash]{index, Hash{Index: index, Hash: sum}}, nil
}

// LastKnown is the last state that a node knows to be agreed on.
type LastKnown struct {
	Machine *fsm.Machine
	// AsOf is when it was agreed on, as far as the node knows.
	AsOf time.Time
	// Alive has the ids of the nodes that gossip finds alive now.
	Alive map[string]bool
}

// known is a LastKnown with what the answering node itself runs.
type known struct {
	LastKnown
	self string
	pids map[string]int // by path
}

// known returns what a stale answer is to show if no leader is known; otherwise nil.
func (s *Server) known(in Asked) *known {
	if leader, _ := s.cfg.Cluster.Leader(); !in.Stale || leader != "" || s.cfg.LastKnown == nil {
		return nil
	}
	k := &known{LastKnown: s.cfg.LastKnown(), self: s.cfg.Self.ID, pids: make(map[string]int)}
	for _, p := range s.cfg.Live() {
		k.pids[p.Name] = p.PID
	}
	return k
}

// machine returns the state that an answer is about.
func (s *Server) machine(k *known) *fsm.Machine {
	if k != nil {
		return k.Machine
	}
	return s.cfg.Cluster.Machine()
}

// correct replaces what the last known state says of a child on the answering node, which knows
// better: without a leader it restarts some children by itself, and stops others.
func (k *known) correct(st *ChildStatus, c tree.Status) {
	if k == nil || c.Node != k.self || c.PID == 0 {
		return
	}
	if st.PID = k.pids[c.Path]; st.PID == 0 {
		st.Status, st.Reason = string(tree.PhasePending), "it has ended, and only a leader starts it again"
	}
}
