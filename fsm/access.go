package fsm

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/selfware/selfware/access"
)

// MaxGrants is how many people and programs may have access to the API.
const MaxGrants = 1_000

// Access says who may use the API. A cluster that begins at level 1 is closed from the start.
type Access struct {
	// Closed: requests from other machines need a credential.
	Closed bool `cbor:"1,keyasint,omitempty"`
	// Grants are sorted by name.
	Grants       []access.Grant `cbor:"2,keyasint,omitempty"`
	WorkerTokens []WorkerToken  `cbor:"3,keyasint,omitempty"`
}

// AccessChange changes who may use the API. One of its fields is set.
type AccessChange struct {
	Close bool `cbor:"1,keyasint,omitempty"`
	// Put adds a grant, or replaces that of the same name.
	Put *access.Grant `cbor:"2,keyasint,omitempty"`
	// Remove is the name of a grant.
	Remove string `cbor:"3,keyasint,omitempty"`
	// Accept is the hash of an invitation, and Hash that of the credential that it becomes.
	Accept []byte `cbor:"4,keyasint,omitempty"`
	Hash   []byte `cbor:"5,keyasint,omitempty"`
	// Used are the names of grants that were used since this was last noted.
	Used []string `cbor:"6,keyasint,omitempty"`
	// WorkerToken adds one, and Enroll uses one.
	WorkerToken *WorkerToken `cbor:"7,keyasint,omitempty"`
	Enroll      *Enrollment  `cbor:"8,keyasint,omitempty"`
}

// Access returns who may use the API. Do not change it.
func (v View) Access() *Access { return &v.s.access }

func (s *state) changeAccess(c *AccessChange, by string) Result {
	switch {
	case c.Close:
		return s.closeAPI(by)
	case c.Put != nil:
		return s.grant(*c.Put, by)
	case c.Accept != nil:
		return s.accept(c.Accept, c.Hash)
	case len(c.Used) > 0:
		return s.noteUse(c.Used)
	case c.WorkerToken != nil:
		return s.addWorkerToken(*c.WorkerToken, by)
	case c.Enroll != nil:
		return s.enroll(c.Enroll)
	}
	i, found := s.grantOf(c.Remove)
	if !found {
		return Result{Err: refuse("access.unknown", outside(c.Remove))}
	}
	s.access.Grants = slices.Delete(slices.Clone(s.access.Grants), i, i+1)
	s.record(Record{Kind: KindNode, Sentence: s.keep(say("access.removed", outside(c.Remove), outside(by)))})
	return Result{}
}

func (s *state) closeAPI(by string) Result {
	if !s.access.Closed {
		s.access.Closed = true
		s.record(Record{Kind: KindNode, Sentence: s.keep(say("access.closed", outside(by)))})
	}
	return Result{}
}

func (s *state) grantOf(name string) (int, bool) {
	return slices.BinarySearchFunc(s.access.Grants, name, func(g access.Grant, name string) int { return cmp.Compare(g.Name, name) })
}

func (s *state) grant(g access.Grant, by string) Result {
	if err := g.Validate(); err != nil {
		return Result{Err: refuse("access.bad", outside(err.Error()))}
	}
	g.By, g.Used = by, s.clock
	i, found := s.grantOf(g.Name)
	grants := slices.Clone(s.access.Grants) // readers may have the old ones
	switch {
	case found:
		grants[i] = g
	case len(grants) >= MaxGrants:
		return Result{Err: refuse("access.many", num(MaxGrants))}
	default:
		grants = slices.Insert(grants, i, g)
	}
	s.access.Grants = grants
	s.record(Record{Kind: KindNode, Sentence: s.keep(say("access.granted", outside(g.Name), text(g.Role.String()), outside(g.Tree), outside(by)))})
	return Result{}
}

// accept turns an invitation into a credential. It can be done once.
func (s *state) accept(invitation, hash []byte) Result {
	i := slices.IndexFunc(s.access.Grants, func(g access.Grant) bool { return access.Same(g.Invitation, invitation) })
	if i < 0 || s.clock >= s.access.Grants[i].Invited || s.access.Grants[i].Ended(s.clock) || len(hash) != sha256.Size {
		return Result{Err: refuse("access.invitation")}
	}
	grants := slices.Clone(s.access.Grants)
	g := &grants[i]
	g.Hash, g.Invitation, g.Invited, g.Used = hash, nil, 0, s.clock
	s.access.Grants = grants
	s.record(Record{Kind: KindNode, Sentence: s.keep(say("access.accepted", outside(g.Name)))})
	return Result{}
}

func (s *state) noteUse(names []string) Result {
	grants := slices.Clone(s.access.Grants)
	for _, name := range names {
		if i, found := s.grantOf(name); found {
			grants[i].Used = s.clock
		}
	}
	s.access.Grants = grants
	return Result{}
}

// closeNew closes a cluster that no node has joined yet: it begins at this level.
func (s *state) closeNew() {
	if len(s.nodes) == 0 {
		s.access.Closed = true
	}
}

func (c *AccessChange) wellFormed() bool {
	set := 0
	for _, is := range []bool{c.Close, c.Put != nil, c.Remove != "", c.Accept != nil, len(c.Used) > 0, c.WorkerToken != nil, c.Enroll != nil} {
		if is {
			set++
		}
	}
	return set == 1
}
