package fsm

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/selfware/selfware/access"
)

// MaxGrants is the maximum number of people and programs that have access to the API.
const MaxGrants = 1_000

// Access says who may use the API. A new cluster is closed from the start.
type Access struct {
	// Closed is true if requests from other machines need a credential.
	Closed bool `cbor:"1,keyasint,omitempty"`
	// Grants are sorted by name.
	Grants       []access.Grant `cbor:"2,keyasint,omitempty"`
	WorkerTokens []WorkerToken  `cbor:"3,keyasint,omitempty"`
}

// AccessChange changes who may use the API. It describes exactly one change.
type AccessChange struct {
	Close bool `cbor:"1,keyasint,omitempty"`
	// Put adds a grant, or replaces the grant with the same name.
	Put *access.Grant `cbor:"2,keyasint,omitempty"`
	// Remove is the name of a grant to remove.
	Remove string `cbor:"3,keyasint,omitempty"`
	// Accept is the hash of an invitation to accept. Hash is the hash of the credential that replaces
	// the invitation.
	Accept []byte `cbor:"4,keyasint,omitempty"`
	Hash   []byte `cbor:"5,keyasint,omitempty"`
	// Used lists the names of the grants that were used since their use was last recorded.
	Used []string `cbor:"6,keyasint,omitempty"`
	// WorkerToken adds a token for worker nodes. Enroll uses such a token to add a worker node.
	WorkerToken *WorkerToken `cbor:"7,keyasint,omitempty"`
	Enroll      *Enrollment  `cbor:"8,keyasint,omitempty"`
}

// Access returns who may use the API. The caller must not change the result.
func (v View) Access() *Access { return &v.s.access }

func (s *state) changeAccess(c *AccessChange, by string) Result {
	switch {
	case c.Close:
		return s.closeAPI(by)
	case c.Put != nil:
		return s.putGrant(*c.Put, by)
	case c.Accept != nil:
		return s.acceptInvitation(c.Accept, c.Hash)
	case len(c.Used) > 0:
		return s.markGrantsUsed(c.Used)
	case c.WorkerToken != nil:
		return s.addWorkerToken(*c.WorkerToken, by)
	case c.Enroll != nil:
		return s.enrollWorkerNode(c.Enroll)
	}
	i, found := s.findGrant(c.Remove)
	if !found {
		return Result{Err: refusalError("access.unknown", plainText(c.Remove))}
	}
	s.access.Grants = slices.Delete(slices.Clone(s.access.Grants), i, i+1)
	s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("access.removed", plainText(c.Remove), plainText(by)))})
	return Result{}
}

func (s *state) closeAPI(by string) Result {
	if !s.access.Closed {
		s.access.Closed = true
		s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("access.closed", plainText(by)))})
	}
	return Result{}
}

func (s *state) findGrant(name string) (int, bool) {
	return slices.BinarySearchFunc(s.access.Grants, name, func(g access.Grant, name string) int { return cmp.Compare(g.Name, name) })
}

func (s *state) putGrant(g access.Grant, by string) Result {
	if err := g.Validate(); err != nil {
		return Result{Err: refusalError("access.bad", plainText(err.Error()))}
	}
	g.By, g.Used = by, s.clock
	if g.Until > 0 {
		g.Unused = true
		g.Lifetime = g.Until - s.clock
	}
	g.IsLogin = g.Invitation != nil
	i, found := s.findGrant(g.Name)
	grants := slices.Clone(s.access.Grants) // readers may still hold the old slice
	switch {
	case found:
		grants[i] = g
	case len(grants) >= MaxGrants:
		return Result{Err: refusalError("access.many", numberText(MaxGrants))}
	default:
		grants = slices.Insert(grants, i, g)
	}
	s.access.Grants = grants
	granted := newMessage("access.granted", plainText(g.Name), text(g.Role.String()), plainText(g.Tree), plainText(by))
	s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(granted)})
	return Result{}
}

// acceptInvitation turns an invitation into a credential. An invitation can be accepted only once.
func (s *state) acceptInvitation(invitation, hash []byte) Result {
	i := slices.IndexFunc(s.access.Grants, func(g access.Grant) bool { return access.Same(g.Invitation, invitation) })
	if i < 0 || s.clock >= s.access.Grants[i].Invited || s.access.Grants[i].Ended(s.clock) || len(hash) != sha256.Size {
		return Result{Err: refusalError("access.invitation")}
	}
	grants := slices.Clone(s.access.Grants)
	g := &grants[i]
	g.Hash = hash
	g.Invitation = nil
	g.Invited = 0
	g.Used = s.clock
	s.access.Grants = grants
	s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("access.accepted", plainText(g.Name)))})
	return Result{}
}

func (s *state) markGrantsUsed(names []string) Result {
	grants := slices.Clone(s.access.Grants)
	for _, name := range names {
		if i, found := s.findGrant(name); found {
			grants[i].Used = s.clock
			grants[i].Unused = false
		}
	}
	s.access.Grants = grants
	return Result{}
}

// closeAPIOfNewCluster closes the API if no node has joined yet, which means that the cluster is being
// created.
func (s *state) closeAPIOfNewCluster() {
	if len(s.nodes) == 0 {
		s.access.Closed = true
	}
}

func (c *AccessChange) hasExactlyOneChange() bool {
	set := 0
	for _, is := range []bool{c.Close, c.Put != nil, c.Remove != "", c.Accept != nil, len(c.Used) > 0, c.WorkerToken != nil, c.Enroll != nil} {
		if is {
			set++
		}
	}
	return set == 1
}
