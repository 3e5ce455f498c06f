package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
)

// This file decides who may do what. It is decided at the node that answers a request, by what the
// replicated state says at that moment.

// visit is what a handler knows of its request.
type visit struct {
	// here: what this very node has is asked for.
	here   bool
	rights access.Rights
}

type visitKey struct{}

func visitOf(ctx context.Context) visit {
	v, _ := ctx.Value(visitKey{}).(visit)
	return v
}

// allowed returns the rights of a request's caller, or an answer if they are less than its route takes.
func (s *Server) allowed(r *http.Request, need rule) (access.Rights, *Problem) {
	if need.role == access.None {
		return access.Rights{}, nil
	}
	if need.kind == tunnel {
		need.kind = local
	}
	rights, err := s.rights(r, need.kind)
	if rights.Open {
		s.strangers.note(r, callerOf(r.Context()))
	}
	switch {
	case errors.Is(err, access.ErrUnknown), errors.Is(err, access.ErrClear):
		return rights, s.wrong(callerOf(r.Context()), rights, err)
	case err != nil:
		return rights, s.problem(err)
	case rights.Role >= need.role:
		return rights, nil
	case rights.Role == access.None && r.Header.Get("Via") == viaWorker:
		return rights, newProblem(http.StatusUnauthorized, CodeUnauthorized,
			"this is a worker node, where nobody has rights without a login, not even root: ask another node, or run `selfware-node access add NAME` there")
	case rights.Role == access.None:
		return rights, newProblem(http.StatusUnauthorized, CodeUnauthorized, whoAreYou)
	}
	local := ""
	if !rights.Granted { // an account of this machine
		local = " --local"
	}
	return rights, forbidden("%s has the role %s here, and this takes %s: become root on a node, or let somebody with the role admin run `selfware-node access add %[1]s --role %[3]s%s`",
		rights.Name, rights.Role, need.role, local)
}

const whoAreYou = "this cluster wants to know who asks: on a node, as root, run `selfware-node access add NAME`, and here the `selfware-node login` that it prints; " +
	"a script sends a credential (`access add NAME --print`) in the header Authorization"

// rights asks the state for the rights of a request's caller.
func (s *Server) rights(r *http.Request, k kind) (rights access.Rights, err error) {
	if given := r.Header.Get(headerHere); given != "" { // the leader has decided
		return decidedRights(given), nil
	}
	switch {
	case k == local && s.cfg.HasKeys != nil && s.cfg.HasKeys() && !s.hasCopy():
		if c := callerOf(r.Context()); c.Credential == nil && (c.Root || c.Account != "") {
			return access.Of(nil, c, 0)
		}
		return s.rightsNow(r.Context()) // an empty or old copy would let anybody in
	case k == local || stale(r, k):
		return s.judge(r.Context(), s.machine(s.known(Asked{Stale: true})))
	case s.cfg.Cluster.Leads():
		return s.judge(r.Context(), s.cfg.Cluster.Machine())
	}
	return rights, cluster.ErrNotLeader
}

// decidedRights reads what the leader has decided for a request that it refers to another node.
func decidedRights(header string) (rights access.Rights) {
	if json.Unmarshal([]byte(header), &rights) != nil {
		rights.Role = access.Admin // the API is open
	}
	return rights
}

// judge returns the rights that a state gives to a caller. Who it is matters only if the API is closed.
func (s *Server) judge(ctx context.Context, m *fsm.Machine) (access.Rights, error) {
	var a fsm.Access
	var now time.Duration
	m.View(func(v fsm.View) { a, now = *v.Access(), v.Clock() })
	if !a.Closed {
		return access.Rights{Role: access.Admin, Open: true}, nil
	}
	if s.cfg.Now != nil {
		now = max(now, s.cfg.Now())
	}
	rights, err := access.Of(a.Grants, callerOf(ctx), now)
	if rights.Granted && s.cfg.Cluster.Leads() && unnoted(a.Grants, rights.Name, now) {
		select {
		case s.used <- rights.Name:
		default: // the next request tries again
		}
	}
	return rights, err
}

// usedEvery is how often the use of a grant is noted.
const usedEvery = 24 * time.Hour

func unnoted(grants []access.Grant, name string, now time.Duration) bool {
	return slices.ContainsFunc(grants, func(g access.Grant) bool { return g.Name == name && now-g.Used >= usedEvery })
}

// noteUses notes which grants are used, until the server ends.
func (s *Server) noteUses() {
	for {
		select {
		case name := <-s.used:
			var grants []access.Grant
			s.cfg.Cluster.Machine().View(func(v fsm.View) { grants = v.Access().Grants })
			if !unnoted(grants, name, s.now()) {
				continue
			}
			cmd := fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Used: []string{name}}}
			if _, err := s.cfg.Cluster.Submit(s.ending, cmd); err != nil {
				s.log.Debug("cannot note the use of a grant", "name", name, "why", err)
			}
		case <-s.ending.Done():
			return
		}
	}
}

// wrong answers a credential that does not count. Few of them are logged, and an address that sends many
// gets another answer.
func (s *Server) wrong(c access.Caller, rights access.Rights, why error) *Problem {
	if !s.failures.allow(c.Address, time.Now()) {
		metrics.LimitCredentials.Reached()
		return newProblem(http.StatusTooManyRequests, CodeBusy, "too many credentials from this address were wrong: wait a second")
	}
	s.log.Warn("a credential is refused", "from", c.Address, "name", rights.Name, "why", why)
	if errors.Is(why, access.ErrClear) {
		return newProblem(http.StatusUnauthorized, CodeUnauthorized,
			"the credential came in clear, so others may have read it: replace it (`selfware-node access add NAME`), and use https://")
	}
	return newProblem(http.StatusUnauthorized, CodeUnauthorized,
		"this credential is not known here, or has ended: on a node, as root, run `selfware-node access add NAME` for a new one")
}

// recheck is how often the rights of a stream's caller are looked up again.
const recheck = 400 * time.Millisecond

// whileAllowed ends the context of a stream when the rights of its caller change.
func (s *Server) whileAllowed(ctx context.Context, had access.Rights) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	var watch sync.WaitGroup
	watch.Go(func() {
		defer cancel()
		look := time.NewTicker(recheck)
		defer look.Stop()
		for {
			select {
			case <-look.C:
			case <-ctx.Done():
				return
			}
			has, err := s.rightsNow(ctx)
			if err == nil && has != had || errors.Is(err, access.ErrUnknown) {
				return
			}
		}
	})
	return ctx, func() { cancel(); watch.Wait() }
}

// rightsNow asks the leader, if this node is not the one.
func (s *Server) rightsNow(ctx context.Context) (rights access.Rights, err error) {
	if s.cfg.Cluster.Leads() {
		return s.judge(ctx, s.cfg.Cluster.Machine())
	}
	ctx, cancel := context.WithTimeout(ctx, headerTimeout)
	defer cancel()
	id, addr := s.cfg.Cluster.Leader()
	if id == "" {
		return rights, cluster.ErrNotLeader
	}
	s.addrs.Store(id, addr)
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "/v1/login", nil)
	if err != nil {
		return rights, err
	}
	if r, err = (&job{r: r}).remote(ctx, s.cfg.Self.ID, id); err != nil {
		return rights, err
	}
	res, err := s.transport.RoundTrip(r)
	if err != nil {
		return rights, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return rights, errors.New(res.Status)
	}
	return rights, json.NewDecoder(res.Body).Decode(&rights)
}
