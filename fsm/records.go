package fsm

import (
	"errors"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// Kind says what a record is about.
type Kind string

const (
	KindDecision Kind = "decision"
	KindNode     Kind = "node"
	KindTree     Kind = "tree"
)

// Record is one entry of the event stream, which is ordered by (Index, N). View.Records returns
// them in words.
type Record struct {
	Index    uint64         `cbor:"1,keyasint" json:"index"`
	N        int            `cbor:"2,keyasint" json:"n"`
	Time     time.Duration  `cbor:"3,keyasint" json:"time"`
	Wall     int64          `cbor:"4,keyasint" json:"wall"` // Unix milliseconds on the leader
	Kind     Kind           `cbor:"5,keyasint" json:"kind"`
	Node     string         `cbor:"6,keyasint,omitempty" json:"node,omitempty"`
	Decision *tree.Decision `cbor:"7,keyasint,omitempty" json:"decision,omitempty"`
	Sentence string         `cbor:"8,keyasint" json:"sentence"`
}

func (s *state) record(r Record) {
	r.Index, r.Time, r.Wall, r.N = s.index, s.clock, s.wall, 0
	if k := len(s.records); k > 0 && s.records[k-1].Index == r.Index {
		r.N = s.records[k-1].N + 1
	}
	if len(s.records) >= 2*MaxRecords { // many at once, so that it is cheap on average
		s.records = slices.Delete(s.records, 0, len(s.records)-MaxRecords)
	}
	s.records = append(s.records, r)
	s.digests.newRecords++
}

// recordDecision adds a decision to the stream. From level 1 on, its sentence is stored only
// once.
func (s *state) recordDecision(d *tree.Decision) {
	r := Record{Kind: KindDecision, Decision: d}
	if s.level == 0 {
		r.Sentence = d.Sentence
	}
	s.record(r)
}

// recordNode adds a record about a node. The node's name is the first argument of the message.
func (s *state) recordNode(n *Node, id string, args ...text) {
	args = append([]text{outside(n.Name)}, args...)
	s.record(Record{Kind: KindNode, Node: n.ID, Sentence: s.keep(say(id, args...))})
}

func (s *state) recordTree(id, name, by string) {
	s.record(Record{Kind: KindTree, Sentence: s.keep(say(id, text(name), outside(by)))})
}

// mark is a place in the event stream.
type mark struct {
	index uint64
	n     int
}

// before reports whether m is before o.
func (m mark) before(o mark) bool {
	return m.index < o.index || m.index == o.index && m.n < o.n
}

func (r Record) mark() mark { return mark{r.Index, r.N} }

// forgotten returns the place of the last record that readers can no longer get; zero if none was
// dropped.
func (s *state) forgotten() mark {
	if k := len(s.records) - MaxRecords; k > 0 {
		return s.records[k-1].mark()
	}
	return s.lost
}

// kept returns the records that readers can get. More may still be in memory.
func (s *state) kept() []Record {
	return s.records[max(0, len(s.records)-MaxRecords):]
}

// codes are the errors that can be stored for a request.
var codes = map[string]error{
	"stale": tree.ErrStale, "unknown": tree.ErrUnknown, "refused": tree.ErrRefused,
	"unknown_node": ErrUnknownNode, "unknown_tree": ErrUnknownTree,
	"left": ErrLeft, "changed": ErrChanged,
}

func remember(id string, err error) request {
	r := request{ID: id}
	if err == nil {
		return r
	}
	r.Code, r.Text = "refused", string(message.Of(err))
	for code, kind := range codes { // order-free: at most one matches
		if errors.Is(err, kind) {
			r.Code = code
		}
	}
	if err == codes[r.Code] {
		r.Text = ""
	}
	return r
}

// err returns the stored answer.
func (r request) err() error {
	if r.Text == "" {
		return codes[r.Code]
	}
	return &message.Error{Kind: codes[r.Code], Text: text(r.Text)}
}
