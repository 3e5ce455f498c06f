package fsm

import (
	"errors"
	"slices"
	"strings"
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

// Record is one entry of the event stream, which is ordered by (Index, N). View.Records returns records
// with readable sentences.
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

// recordsPerTrim is how many dropped records stay in memory until they are freed together, which keeps the average cost
// low. They are not part of the replicated state.
const recordsPerTrim = MaxRecords / 8

func (s *state) appendRecord(r Record) {
	r.Index = s.index
	r.Time = s.clock
	r.Wall = s.wall
	r.N = 0
	if k := len(s.records); k > 0 && s.records[k-1].Index == r.Index {
		r.N = s.records[k-1].N + 1
	}
	if len(s.records) >= MaxRecords+recordsPerTrim {
		s.records = slices.Delete(s.records, 0, len(s.records)-MaxRecords)
	}
	s.records = append(s.records, r)
	s.digests.newRecords++
}

// recordDecision adds a decision to the stream. Its sentence is stored only in the decision,
// and not again in the record.
func (s *state) recordDecision(d *tree.Decision) {
	r := Record{Kind: KindDecision, Decision: d}
	if s.oldRulesStoreSentences() {
		r.Sentence = d.Sentence
	}
	s.appendRecord(r)
}

// appendNodeRecord adds a record about a node. The node's name is the first argument of the message.
func (s *state) appendNodeRecord(n *Node, messageID string, args ...text) {
	args = append([]text{plainText(n.Name)}, args...)
	s.appendRecord(Record{Kind: KindNode, Node: n.ID, Sentence: s.storedText(newMessage(messageID, args...))})
}

func (s *state) appendTreeRecord(messageID, treeName, by string) {
	s.appendRecord(Record{Kind: KindTree, Sentence: s.storedText(newMessage(messageID, text(treeName), plainText(by)))})
}

// recordPos is a position in the event stream.
type recordPos struct {
	index uint64
	n     int
}

func (m recordPos) isBefore(o recordPos) bool {
	return m.index < o.index || m.index == o.index && m.n < o.n
}

func (r Record) position() recordPos { return recordPos{r.Index, r.N} }

// lastDroppedPos returns the position of the last record that readers can no longer get. It is zero if
// no record was dropped.
func (s *state) lastDroppedPos() recordPos {
	if k := len(s.records) - MaxRecords; k > 0 {
		return s.records[k-1].position()
	}
	return s.droppedPos
}

// retainedRecords returns the records that readers can get. More may still be in memory.
func (s *state) retainedRecords() []Record {
	return s.records[max(0, len(s.records)-MaxRecords):]
}

// errorsByCode lists the errors that can be stored for a request.
var errorsByCode = map[string]error{
	"stale": tree.ErrStale, "unknown": tree.ErrUnknown, "refused": tree.ErrRefused,
	"unknown_node": ErrUnknownNode, "unknown_tree": ErrUnknownTree,
	"left": ErrLeft, "changed": ErrChanged,
}

func newStoredRequest(id string, err error) request {
	r := request{ID: id}
	if err == nil {
		return r
	}
	r.Code, r.Text = "refused", string(message.Of(err))
	for code, kind := range errorsByCode { // order-free: at most one matches
		if errors.Is(err, kind) {
			r.Code = code
		}
	}
	if err == errorsByCode[r.Code] {
		r.Text = ""
	}
	return r
}

func (r request) storedError() error {
	if r.Text == "" {
		return errorsByCode[r.Code]
	}
	return &message.Error{Kind: errorsByCode[r.Code], Text: text(r.Text)}
}

// StoredRecords returns all retained records, oldest first, without copying them or making their
// sentences readable (Record.InWords). The caller must not change them.
func (v View) StoredRecords() []Record { return v.s.retainedRecords() }

// LastRecord returns the leader's wall clock at the newest record, in Unix milliseconds; 0 if there is none.
func (v View) LastRecord() int64 {
	if n := len(v.s.records); n > 0 {
		return v.s.records[n-1].Wall
	}
	return 0
}

// LastOfNode returns the cluster time of the newest record about a node whose sentence contains phrase.
// An empty id matches every node. It returns false if no retained record matches.
func (v View) LastOfNode(id, phrase string) (time.Duration, bool) {
	for _, r := range slices.Backward(v.s.retainedRecords()) {
		if r.Node != "" && (id == "" || r.Node == id) && strings.Contains(r.InWords().Sentence, phrase) {
			return r.Time, true
		}
	}
	return 0, false
}
