package mux

import "encoding/binary"

// Start identifies one start of a node's process and how much its disk held then. It reveals a disk that
// was reset to an older state.
type Start struct {
	// Seq numbers the starts on one data dir, from 1; 0 means unknown.
	Seq uint64
	// Boot distinguishes two starts with the same number.
	Boot uint64
	// Term and Reach are raft's term and the last index of its log.
	Term, Reach uint64
}

// Starts checks the starts of other nodes.
type Starts interface {
	// Check returns an error if connections with this start of the node must be refused. The start may
	// not be authenticated yet, so Check must not remember it.
	Check(node string, s Start) error
	// Note remembers a start that was authenticated and passed Check.
	Note(node string, s Start)
}

func (s Start) appendTo(b []byte) []byte {
	for _, v := range [...]uint64{s.Seq, s.Boot, s.Term, s.Reach} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	return b
}

// readStart decodes a Start from the first startSize bytes of b.
func readStart(b []byte) Start {
	at := func(i int) uint64 { return binary.BigEndian.Uint64(b[8*i:]) }
	return Start{at(0), at(1), at(2), at(3)}
}

// anyStart accepts every start.
type anyStart struct{}

func (anyStart) Check(string, Start) error { return nil }
func (anyStart) Note(string, Start)        {}
