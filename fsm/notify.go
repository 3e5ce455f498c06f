package fsm

import "github.com/selfware/selfware/tree"

// Notify says where the cluster posts its problems. It is zero if nowhere.
type Notify struct {
	Format string `cbor:"1,keyasint,omitempty"`
	URL    Sealed `cbor:"2,keyasint,omitzero"`
	// Dashboard is the address to which messages link.
	Dashboard string `cbor:"3,keyasint,omitempty"`
	// Outbox is what was posted and what is still to be, as package notify writes it.
	Outbox string `cbor:"4,keyasint,omitempty"`
}

// NotifyChange replaces the setting, or else the outbox of the setting whose URL has this version.
type NotifyChange struct {
	Set     *Notify `cbor:"1,keyasint,omitempty"`
	Version uint64  `cbor:"2,keyasint,omitempty"`
	Outbox  string  `cbor:"3,keyasint,omitempty"`
}

// Notify returns where the cluster posts its problems.
func (v View) Notify() Notify { return v.s.monitoring.Notify }

func (s *state) changeNotify(c *NotifyChange, by string) Result {
	n := &s.monitoring.Notify
	switch {
	case c.Set == nil && n.Format != "" && c.Version == n.URL.Version:
		n.Outbox = c.Outbox
	case c.Set == nil, c.Set.Format != "" && c.Set.URL.Key != s.keys.State:
		return Result{Err: tree.ErrStale}
	case c.Set.Format != "":
		*n = *c.Set
		n.URL.Version = s.index
		s.record(Record{Kind: KindNode, Sentence: s.keep(say("notify.set", outside(n.Format), outside(by)))})
	case n.Format != "":
		*n = Notify{}
		s.record(Record{Kind: KindNode, Sentence: s.keep(say("notify.off", outside(by)))})
	}
	return Result{}
}
