package api

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/pem"
	"net/http"
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
)

// Times of a login.
const (
	inviteFor = time.Hour           // an invitation that nobody uses
	idleFor   = 30 * 24 * time.Hour // a login that is not used, unless it has an end
)

type grantInput struct {
	By   string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Who asks; it is recorded with the decision"`
	Name string `path:"name" maxLength:"64" doc:"Name of the person or program"`
	Body Grant
}

type ungrantInput struct {
	Written
	Name string `path:"name" maxLength:"64" doc:"Name of the person or program"`
}

type loginInput struct {
	Written
	Body Login
}

func (s *Server) accessRoutes() {
	add(s, read, access.Admin, get("access", "/v1/access", "access", "Who may use the API"), s.getAccess)
	add(s, once, access.Admin, op(http.MethodPut, "grant", "/v1/access/{name}", "access", "Let somebody use the API, or change what they may do; the former credential ends"), s.grant)
	add(s, write, access.Admin, op(http.MethodDelete, "ungrant", "/v1/access/{name}", "access", "Let somebody use the API no more"), s.ungrant)
	add(s, write, access.None, op(http.MethodPost, "login", "/v1/login", "access", "Turn an invitation into a credential, over TLS or on the same machine"), s.login)
	add(s, read, access.None, get("rights", "/v1/login", "access", "What the caller may do"), s.getRights)
}

func (p *picture) addresses() []string {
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

func (p *picture) ca() (text string) {
	for _, der := range p.v.Keys().CA {
		text += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
	return text
}

func (s *Server) getAccess(ctx context.Context, in *Asked) (*answer[Grants], error) {
	return look(ctx, s, *in, func(p *picture) (Grants, error) {
		a := p.v.Access()
		all := Grants{Closed: a.Closed, CA: p.ca(), Addresses: p.addresses(), Grants: []GrantStatus{}, Strangers: s.auth.strangers.all()}
		for _, g := range a.Grants {
			st := GrantStatus{
				Name: g.Name, Role: g.Role.String(), Tree: g.Tree, As: g.As, Local: g.Local, From: g.From, By: g.By,
				Invited: g.Invitation != nil && p.v.Clock() < g.Invited, Used: p.wall(g.Used),
			}
			if end := g.End(); end > 0 {
				st.Until = p.wall(end)
			}
			all.Grants = append(all.Grants, st)
		}
		return all, nil
	})
}

func (s *Server) now() (now time.Duration) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) { now = v.Clock() })
	now = max(now, s.cfg.Now())
	return now
}

// endAfter returns the cluster time after a duration; 0 if it is empty.
func (s *Server) endAfter(duration string) (time.Duration, error) {
	if duration == "" {
		return 0, nil
	}
	long, err := time.ParseDuration(duration)
	if err != nil || long <= 0 {
		return 0, badRequest("%q is not a valid time: write 8h or 2160h", duration)
	}
	return s.now() + long, nil
}

func (s *Server) grant(ctx context.Context, in *grantInput) (*answer[Granted], error) {
	role, err := access.ParseRole(in.Body.Role)
	if err != nil {
		return nil, badRequest("%v", err)
	}
	ask, now := in.Body, s.now()
	g := access.Grant{Name: in.Name, Role: role, Tree: ask.Tree, As: ask.As, Local: ask.Local, From: ask.From}
	if g.Until, err = s.endAfter(ask.For); err != nil {
		return nil, err
	}
	random := make([]byte, 32)
	rand.Read(random)
	out := Granted{Name: in.Name, Message: in.Name + " has the role " + role.String()}
	switch {
	case ask.Print:
		out.Credential = access.Credential(random)
		g.Hash = access.Hash(out.Credential)
	case !ask.Local && ask.From == "":
		out.Invitation, out.Within = hex.EncodeToString(random), inviteFor.String()
		g.Invitation, g.Invited = access.Hash(out.Invitation), now+inviteFor
		if g.Until == 0 {
			g.Idle = idleFor
		}
	}
	if err := g.Validate(); err != nil {
		return nil, badRequest("%v", err)
	}
	done, err := s.submit(ctx, Written{By: in.By}, fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &g}}, out.Message)
	if err != nil {
		return nil, err
	}
	s.picture(func(p *picture) { out.Cluster, out.CA, out.Addresses = p.v.ClusterID(), p.ca(), p.addresses() })
	return &answer[Granted]{done.Index, out}, nil
}

func (s *Server) ungrant(ctx context.Context, in *ungrantInput) (*answer[Done], error) {
	cmd := fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Remove: in.Name}}
	return s.submit(ctx, in.Written, cmd, in.Name+" may use the API no more")
}

func (s *Server) login(ctx context.Context, in *loginInput) (*answer[LoggedIn], error) {
	caller := callerOf(ctx)
	if caller.Clear {
		return nil, forbidden("an invitation must not be sent in clear: use https://")
	}
	hash, err := hex.DecodeString(in.Body.Hash)
	if err != nil {
		return nil, badRequest("the hash is not hexadecimal: %v", err)
	}
	if err := s.cfg.Cluster.Verify(ctx); err != nil {
		return nil, err
	}
	invitation := access.Hash(in.Body.Invitation)
	var a fsm.Access
	s.cfg.Cluster.Machine().View(func(v fsm.View) { a = *v.Access() })
	now := s.now()
	i := slices.IndexFunc(a.Grants, func(g access.Grant) bool {
		return access.Same(g.Hash, hash) || access.Same(g.Invitation, invitation) && now < g.Invited
	})
	if i < 0 { // nobody may fill the log from outside
		if p := s.wrong(caller, access.Rights{}, access.ErrUnknown); p.Status == http.StatusTooManyRequests {
			return nil, p
		}
		return nil, forbidden("this invitation does not hold: it can be used once, within %v; ask for another (selfware-node access add NAME)", inviteFor)
	}
	g := a.Grants[i]
	out := LoggedIn{Name: g.Name, Role: g.Role.String(), Tree: g.Tree}
	index := s.index()
	if !access.Same(g.Hash, hash) { // otherwise it is done, and only the answer was lost
		cmd := fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Accept: invitation, Hash: hash}}
		done, err := s.submit(ctx, Written{Key: in.Key, By: g.Name}, cmd, "")
		if err != nil {
			return nil, err
		}
		index = done.Index
	}
	s.picture(func(p *picture) { out.Cluster, out.Addresses = p.v.ClusterID(), p.addresses() })
	return &answer[LoggedIn]{index, out}, nil
}

// getRights answers the caller, and nodes that have a stream open for one.
func (s *Server) getRights(ctx context.Context, _ *struct{}) (*answer[access.Rights], error) {
	if err := s.cfg.Cluster.Verify(ctx); err != nil {
		return nil, err
	}
	rights, err := s.judge(ctx, s.cfg.Cluster.Machine())
	if err != nil {
		rights = access.Rights{}
	}
	return &answer[access.Rights]{s.index(), rights}, nil
}

// Grant is a request to let somebody use the API.
type Grant struct {
	Role  string `json:"role" enum:"view,operate,admin" doc:"What it may do"`
	Tree  string `json:"tree,omitempty" maxLength:"64" doc:"The only tree that it is for"`
	As    string `json:"as,omitempty" maxLength:"64" doc:"With the role admin for one tree: the user that all programs of the tree must have" example:"shop"`
	Local bool   `json:"local,omitempty" doc:"For the account of this name on the machines of the nodes, which needs no credential there"`
	From  string `json:"from,omitempty" maxLength:"64" doc:"For all requests from an address or a network, without a credential; view at most" example:"10.0.0.9"`
	For   string `json:"for,omitempty" maxLength:"32" doc:"When it ends. Without it, a login ends after 30 days without use, and everything else never" example:"2160h"`
	Print bool   `json:"print,omitempty" doc:"For a program: answer with a credential instead of an invitation"`
}

// Granted is the answer to a Grant. Nobody can ask for its words again.
type Granted struct {
	Name    string `json:"name"`
	Message string `json:"message"`
	Cluster string `json:"cluster"`
	// Invitation can be turned into a credential once, Within a time.
	Invitation string   `json:"invitation,omitempty"`
	Within     string   `json:"within,omitempty" example:"1h0m0s"`
	Credential string   `json:"credential,omitempty"`
	CA         string   `json:"ca,omitempty" doc:"Certificates of the cluster's CA, in PEM"`
	Addresses  []string `json:"addresses" doc:"The API of each node"`
}

// Grants are all who may use the API.
type Grants struct {
	// Closed: requests from other machines need a credential.
	Closed    bool          `json:"closed"`
	CA        string        `json:"ca,omitempty" doc:"Certificates of the cluster's CA, in PEM"`
	Addresses []string      `json:"addresses" doc:"The API of each node"`
	Grants    []GrantStatus `json:"grants"`
	// Strangers used the open API from other machines without a credential, as far as the leader has seen.
	Strangers []Stranger `json:"strangers,omitempty"`
}

// Stranger is a machine that uses an open API without a credential.
type Stranger struct {
	From string    `json:"from"`
	Last time.Time `json:"last"`
	// Changed is the last request that changed something; empty if there was none.
	Changed string `json:"changed,omitempty" example:"PUT /v1/trees/shop"`
}

// GrantStatus is one of them.
type GrantStatus struct {
	Name  string `json:"name"`
	Role  string `json:"role"`
	Tree  string `json:"tree,omitempty"`
	As    string `json:"as,omitempty"`
	Local bool   `json:"local,omitempty"`
	From  string `json:"from,omitempty"`
	By    string `json:"by,omitempty"`
	// Invited: nobody has used the invitation yet.
	Invited bool `json:"invited,omitempty"`
	// Until is about when it ends, if it is not used before; Used is its last use, to the day.
	Until time.Time `json:"until,omitzero"`
	Used  time.Time `json:"used,omitzero"`
}

// Login turns an invitation into a credential that the caller has made.
type Login struct {
	Invitation string `json:"invitation" minLength:"1" maxLength:"256"`
	Hash       string `json:"hash" minLength:"64" maxLength:"64" pattern:"^[0-9a-f]*$" doc:"SHA-256 of the credential, in hexadecimal"`
}

// LoggedIn is the answer to a Login.
type LoggedIn struct {
	Name      string   `json:"name"`
	Role      string   `json:"role"`
	Tree      string   `json:"tree,omitempty"`
	Cluster   string   `json:"cluster"`
	Addresses []string `json:"addresses"`
}
