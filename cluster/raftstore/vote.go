package raftstore

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// A vote consists of a term and a candidate, which raft stores in two calls. If a node crashes
// between them, upstream is left with the new term and the old candidate, and that candidate
// then gets a second vote without any check of its log (raft#661). So the term is only held in
// memory at first, and the second call writes both under one key, keyVote. Raft's own two keys
// are still read if they are newer, or if keyVote is missing.
const (
	keyVoteTerm = "LastVoteTerm"
	keyVoteCand = "LastVoteCand"
	keyVote     = "selfware.LastVote" // term, 8 bytes big endian; candidate
)

// Set implements raft.StableStore. It writes the candidate of a vote together with the term
// that SetUint64 received just before.
func (g *guard) Set(key, val []byte) error {
	if string(key) != keyVoteCand {
		return g.writeOrFailFatally("raft state", g.deadline, func() error { return g.backend.Set(key, val) })
	}
	g.mu.Lock()
	term := g.voteTerm
	g.voteTerm = nil
	g.mu.Unlock()
	if term == nil {
		return errors.New("cannot write a vote: its term was not given first")
	}
	vote := append(binary.BigEndian.AppendUint64(nil, *term), val...)
	return g.writeOrFailFatally("raft vote", g.deadline, func() error { return g.backend.Set([]byte(keyVote), vote) })
}

// SetUint64 implements raft.StableStore. It only remembers the term of a vote until the
// candidate follows; until then the previous vote is valid.
func (g *guard) SetUint64(key []byte, val uint64) error {
	if string(key) != keyVoteTerm {
		return g.writeOrFailFatally("raft state", g.deadline, func() error { return g.backend.SetUint64(key, val) })
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.voteTerm = &val
	return g.failed
}

// Get implements raft.StableStore.
func (g *guard) Get(key []byte) ([]byte, error) {
	if string(key) != keyVoteCand {
		val, err := g.backend.Get(key)
		return val, g.checkRead("raft state", err)
	}
	_, cand, err := g.lastVote()
	return cand, g.checkRead("raft vote", err)
}

// GetUint64 implements raft.StableStore.
func (g *guard) GetUint64(key []byte) (uint64, error) {
	if string(key) != keyVoteTerm {
		val, err := g.backend.GetUint64(key)
		return val, g.checkRead("raft state", err)
	}
	term, _, err := g.lastVote()
	return term, g.checkRead("raft vote", err)
}

// lastVote reads both kinds of keys and returns the later vote; terms only grow.
func (g *guard) lastVote() (term uint64, cand []byte, err error) {
	vote, err := g.backend.Get([]byte(keyVote))
	ours := err == nil
	switch {
	case ours && len(vote) < 8:
		return 0, nil, fmt.Errorf("cannot read the last vote in %s: %d bytes", g.dir, len(vote))
	case ours:
		term, cand = binary.BigEndian.Uint64(vote), vote[8:]
	case !isNotFound(err):
		return 0, nil, err
	}
	old, err := g.backend.GetUint64([]byte(keyVoteTerm))
	switch {
	case ours && (err == nil && old <= term || err != nil && isNotFound(err)):
		return term, cand, nil
	case err != nil:
		return 0, nil, err
	}
	cand, err = g.backend.Get([]byte(keyVoteCand))
	return old, cand, err
}

// isNotFound reports whether err means a missing key. It compares the text, as raft does.
func isNotFound(err error) bool { return err.Error() == errNotFound.Error() }
