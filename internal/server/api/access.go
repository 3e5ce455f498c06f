package api

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/problems/grantterms"
)

// Lifetimes of invitations and logins.
const (
	invitationLifetime = time.Hour           // until an unused invitation expires
	idleLoginLifetime  = 30 * 24 * time.Hour // until an unused login expires, unless it has a fixed expiry
)

type grantInput struct {
	By   string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded with the decision"`
	Name string `path:"name" maxLength:"64" doc:"Name of the person or program"`
	Body apitype.Grant
}

type ungrantInput struct {
	Written
	Name string `path:"name" maxLength:"64" doc:"Name of the person or program"`
}

type loginInput struct {
	Written
	Body apitype.Login
}

// apiAddresses returns the API address of each node, with the leader's first. It skips worker nodes and
// nodes that have left.
func (p *stateReader) apiAddresses() []string {
	all := []string{}
	for _, n := range p.v.Nodes() {
		switch {
		case n.State == fsm.NodeGone || n.API == "" || n.Worker:
		case n.ID == p.leader:
			all = slices.Insert(all, 0, n.API)
		default:
			all = append(all, n.API)
		}
	}
	return all
}

func (p *stateReader) caCertificatesPEM() (text string) {
	for _, der := range p.v.Keys().CA {
		text += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
	return text
}

func (s *Server) getAccess(ctx context.Context, in *Asked) (*answer[apitype.Grants], error) {
	if err := s.checkFirstKeys(); err != nil {
		return nil, err
	}
	return s.answerRead(ctx, *in, func(p *stateReader) (apitype.Grants, error) {
		a := p.v.Access()
		all := apitype.Grants{Closed: true, CA: p.caCertificatesPEM(), Addresses: p.apiAddresses(), Grants: []apitype.GrantStatus{}}
		for _, g := range a.Grants {
			if !in.mayShow(g.Tree) {
				continue
			}
			st := apitype.GrantStatus{
				Name: g.Name, Role: g.Role.String(), Tree: g.Tree, As: g.As, Hosts: strings.Join(g.Hosts, ","), Local: g.Local, From: g.From, By: g.By,
				Invited: g.Invitation != nil && p.v.Clock() < g.Invited, Used: p.wallTime(g.Used), Renewal: apitype.Grant(grantterms.Of(g)),
			}
			if end := g.End(); end > 0 {
				st.Until = p.wallTime(end)
			}
			all.Grants = append(all.Grants, st)
		}
		return all, nil
	})
}

// parseExpiry returns the cluster time at which the duration from now is over, or 0 if the duration is
// empty.
func (s *Server) parseExpiry(duration string) (time.Duration, error) {
	if duration == "" {
		return 0, nil
	}
	long, err := time.ParseDuration(duration)
	if err != nil || long <= 0 {
		return 0, badRequest("%q is not a valid time: write 8h or 2160h", duration)
	}
	return s.lastKnownClusterTime() + long, nil
}

func (s *Server) grantAccess(ctx context.Context, in *grantInput) (*answer[apitype.Granted], error) {
	role, err := access.ParseRole(in.Body.Role)
	if err != nil {
		return nil, badRequest("%v", err)
	}
	ask, now := in.Body, s.lastKnownClusterTime()
	if ask.Local && in.Name == "root" {
		return nil, badRequest("cannot give the account root a role: it has all rights over a node's unix socket, and only the role view over TCP; for TCP, create a token with --print")
	}
	if err := grantterms.CheckTree(ask.Tree); err != nil {
		return nil, badRequest("%v", err)
	}
	g := access.Grant{Name: in.Name, Role: role, Tree: ask.Tree, As: ask.As, Local: ask.Local, From: ask.From}
	if ask.Hosts != "" {
		g.Hosts = strings.Split(strings.ToLower(ask.Hosts), ",")
	}
	if g.Until, err = s.parseExpiry(ask.For); err != nil {
		return nil, err
	}
	random := make([]byte, 32)
	rand.Read(random)
	out := apitype.Granted{Name: in.Name, Message: in.Name + " has the role " + role.String()}
	switch {
	case ask.Print:
		out.Credential = access.Credential(random)
		g.Hash = access.Hash(out.Credential)
	case !ask.Local && ask.From == "":
		out.Invitation, out.Within = hex.EncodeToString(random), invitationLifetime.String()
		g.Invitation, g.Invited = access.Hash(out.Invitation), now+invitationLifetime
		if g.Until == 0 {
			g.Idle = idleLoginLifetime
		}
	}
	if err := g.Validate(); err != nil {
		return nil, badRequest("%v", err)
	}
	if err := s.checkLimitsAreKept(in.Name, grantterms.Terms(ask)); err != nil {
		return nil, err
	}
	if err := s.checkFirstKeys(); err != nil {
		return nil, err
	}
	done, err := s.submitCommand(ctx, Written{By: in.By}, fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &g}}, out.Message)
	if err != nil {
		return nil, err
	}
	s.readState(func(p *stateReader) {
		out.Cluster, out.CA, out.Addresses = p.v.ClusterID(), p.caCertificatesPEM(), p.apiAddresses()
	})
	return &answer[apitype.Granted]{done.Index, out}, nil
}

// checkLimitsAreKept refuses terms that leave out a limit of the grant that they would replace.
func (s *Server) checkLimitsAreKept(name string, next grantterms.Terms) error {
	var grants []access.Grant
	s.cluster.Machine().View(func(v fsm.View) { grants = v.Access().Grants })
	i := slices.IndexFunc(grants, func(g access.Grant) bool { return g.Name == name })
	if i < 0 {
		return nil
	}
	limited := next.KeepLimits(grantterms.Of(grants[i]))
	if limited == next {
		return nil
	}
	return newProblem(http.StatusConflict, apitype.CodeRefused, fmt.Sprintf(
		"%s has access with limits that this would drop, so nothing was changed; to keep them, run `%s`; to drop them, first run `%s`",
		name, limited.Command(name), cmdline.Format("access remove", name)))
}

func (s *Server) revokeAccess(ctx context.Context, in *ungrantInput) (*answer[apitype.Done], error) {
	cmd := fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Remove: in.Name}}
	return s.submitCommand(ctx, in.Written, cmd, in.Name+" can no longer use the API")
}

func (s *Server) handleLogin(ctx context.Context, in *loginInput) (*answer[apitype.LoggedIn], error) {
	caller := callerOf(ctx)
	if caller.Clear {
		return nil, forbidden("a login token must not be sent without encryption: use https://")
	}
	hash, err := hex.DecodeString(in.Body.Hash)
	if err != nil {
		return nil, badRequest("the hash is not hexadecimal: %v", err)
	}
	if err := s.cluster.Verify(ctx); err != nil {
		return nil, err
	}
	invitation := access.Hash(in.Body.Invitation)
	var a fsm.Access
	s.cluster.Machine().View(func(v fsm.View) { a = *v.Access() })
	now := s.lastKnownClusterTime()
	i := slices.IndexFunc(a.Grants, func(g access.Grant) bool {
		return access.Same(g.Hash, hash) || access.Same(g.Invitation, invitation) && now < g.Invited && !g.Ended(now)
	})
	if i < 0 { // refuse before submitting, so that unauthenticated clients cannot fill the log
		if p := s.admission.countWrongCredential(caller, access.Rights{}, access.ErrUnknown); p != nil {
			return nil, p
		}
		return nil, refuseLoginToken(a.Grants, invitation)
	}
	g := a.Grants[i]
	out := apitype.LoggedIn{Name: g.Name, Role: g.Role.String(), Tree: g.Tree}
	index := s.replicaIndex()
	if !access.Same(g.Hash, hash) { // an equal hash means that this login already succeeded, and its answer was lost
		cmd := fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Accept: invitation, Hash: hash}}
		done, err := s.submitCommand(ctx, Written{Key: in.Key, By: g.Name}, cmd, "")
		if err != nil {
			return nil, err
		}
		index = done.Index
	}
	s.readState(func(p *stateReader) { out.Cluster, out.Addresses = p.v.ClusterID(), p.apiAddresses() })
	return &answer[apitype.LoggedIn]{index, out}, nil
}

// rightsAnswer is an answer with the caller's grant, from which other nodes write their advice.
type rightsAnswer struct {
	Index uint64 `header:"X-Selfware-Index" doc:"Log index of the state that the answer shows"`
	Grant string `header:"X-Selfware-Grant" hidden:"true"`
	Body  access.Rights
}

// getRights returns the rights of the caller. Other nodes also call it, to check the callers that they
// serve.
func (s *Server) getRights(ctx context.Context, _ *struct{}) (*rightsAnswer, error) {
	if err := s.cluster.Verify(ctx); err != nil {
		return nil, err
	}
	rights, err := s.admission.rightsFromState(ctx, s.cluster.Machine())
	if err != nil {
		rights = access.Rights{}
	}
	grant, _ := json.Marshal(s.admission.findCallerGrant(callerOf(ctx))) // a plain struct
	return &rightsAnswer{Index: s.replicaIndex(), Grant: string(grant), Body: rights}, nil
}
