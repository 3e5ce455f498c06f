package fsm

import "github.com/selfware/selfware/tree"

// Notify says where the cluster posts notifications about problems. It is zero if they are turned off.
type Notify struct {
	Format string `cbor:"1,keyasint,omitempty"`
	URL    Sealed `cbor:"2,keyasint,omitzero"`
	// Dashboard is the address to which messages link.
	Dashboard string `cbor:"3,keyasint,omitempty"`
	// Outbox holds the posted and the pending notifications, encoded by package notify.
	Outbox string `cbor:"4,keyasint,omitempty"`
}

// NotifyChange replaces the setting with Set. If Set is nil it replaces only the outbox, provided that
// the URL of the setting still has the given Version.
type NotifyChange struct {
	Set     *Notify `cbor:"1,keyasint,omitempty"`
	Version uint64  `cbor:"2,keyasint,omitempty"`
	Outbox  string  `cbor:"3,keyasint,omitempty"`
	// Heartbeat replaces only the URL of the heartbeat. A value without Data turns the heartbeat off.
	Heartbeat *Sealed `cbor:"4,keyasint,omitempty" key:"notify heartbeat" level:"4"`
}

// Notify returns where the cluster posts its problems.
func (v View) Notify() Notify { return v.s.monitoring.Notify }

func (s *state) changeNotify(c *NotifyChange, by string) Result {
	n := &s.monitoring.Notify
	switch {
	case c.Heartbeat != nil:
		return s.changeHeartbeat(*c.Heartbeat, by)
	case c.Set == nil && n.Format != "" && c.Version == n.URL.Version:
		n.Outbox = c.Outbox
	case c.Set == nil, c.Set.Format != "" && c.Set.URL.Key != s.keys.State:
		return Result{Err: tree.ErrStale}
	case c.Set.Format != "":
		*n = *c.Set
		n.URL.Version = s.index
		s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("notify.set", plainText(n.Format), plainText(by)))})
	case n.Format != "":
		*n = Notify{}
		s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("notify.off", plainText(by)))})
	}
	return Result{}
}

// Heartbeat returns the URL that the leader requests every minute. Its Version is 0 if there is none.
func (v View) Heartbeat() Sealed { return v.s.monitoring.Heartbeat }

func (s *state) changeHeartbeat(url Sealed, by string) Result {
	switch {
	case len(url.Data) > 0 && url.Key != s.keys.State:
		return Result{Err: tree.ErrStale}
	case len(url.Data) > 0:
		url.Version = s.index
		s.monitoring.Heartbeat = url
		s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("notify.heartbeat.set", plainText(by)))})
	case s.monitoring.Heartbeat.Version != 0:
		s.monitoring.Heartbeat = Sealed{}
		s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("notify.heartbeat.off", plainText(by)))})
	}
	return Result{}
}
