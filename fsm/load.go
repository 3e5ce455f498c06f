package fsm

import (
	"fmt"
	"io"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/supervisor/core"
)

// snapshotLoader reads a snapshot. It builds each tree before it reads the next, so at most one tree is
// in memory as bytes or as plain data.
type snapshotLoader struct {
	streamDecoder
	trees       []*core.Tree
	otherFields map[uint64]cbor.RawMessage
}

func loadSnapshot(r io.Reader) (state, error) {
	l := snapshotLoader{r: r, otherFields: make(map[uint64]cbor.RawMessage)}
	if err := l.readAllFields(); err != nil {
		if schema := 0; decMode.Unmarshal(l.otherFields[keySchema], &schema) == nil && schema > release.Schema+MaxLevel {
			return state{}, unknownSchemaError(schema) // a newer schema has fields that this build cannot decode
		}
		return state{}, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	var rest streamEncoder
	rest.writeHead(majorMap, len(l.otherFields))
	for key, value := range l.otherFields { // order-free: fields of a struct
		rest.buf.Write(must(encMode.Marshal(key)))
		rest.buf.Write(value)
	}
	snap, err := decodeSnapshot(rest.buf.Bytes())
	if err != nil {
		return state{}, err
	}
	s, err := snap.buildState(l.trees...)
	s.digestTrees() // hash now, while Apply does not have to wait for it
	s.digestRecords()
	return s, err
}

func (l *snapshotLoader) readAllFields() error {
	fields, err := l.readLength(majorMap)
	for ; err == nil && fields > 0; fields-- {
		err = l.readField()
	}
	if err != nil {
		return err
	}
	return l.expectEOF()
}

func (l *snapshotLoader) readField() error {
	var key uint64
	if err := l.items.Decode(&key); err != nil {
		return err
	}
	if key == keyTrees {
		return l.readTrees()
	}
	var value cbor.RawMessage
	err := l.items.Decode(&value)
	l.otherFields[key] = value
	return err
}

func (l *snapshotLoader) readTrees() error {
	count, err := l.readLength(majorArray)
	if err != nil {
		return err
	}
	var nodes []core.NodeState
	for range count {
		clear(nodes)
		saved := core.State{Nodes: nodes[:0]}
		if err := l.items.Decode(&saved); err != nil {
			return err
		}
		t, err := core.FromState(saved)
		if err != nil {
			return err
		}
		l.trees, nodes = append(l.trees, t), saved.Nodes
	}
	return nil
}
