package fsm

import (
	"fmt"
	"io"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/supervisor"
)

// loader reads a snapshot. It builds each tree before it reads the next, so that never more than one
// is in memory as bytes or as plain data.
type loader struct {
	decoder
	trees []*supervisor.Tree
	rest  map[uint64]cbor.RawMessage
}

func load(r io.Reader) (state, error) {
	l := loader{decoder: decoder{r: r}, rest: make(map[uint64]cbor.RawMessage)}
	if err := l.read(); err != nil {
		if schema := 0; decMode.Unmarshal(l.rest[keySchema], &schema) == nil && schema > Schema+MaxLevel {
			return state{}, unknownSchema(schema) // it has fields of its own
		}
		return state{}, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	var rest encoder
	rest.head(majorMap, len(l.rest))
	for key, value := range l.rest { // order-free: fields of a struct
		rest.buf.Write(must(encMode.Marshal(key)))
		rest.buf.Write(value)
	}
	snap, err := unpack(rest.buf.Bytes())
	if err != nil {
		return state{}, err
	}
	s, err := snap.state(l.trees...)
	s.digestTrees() // now, while Apply does not wait
	s.digestRecords()
	return s, err
}

func (l *loader) read() error {
	fields, err := l.head(majorMap)
	for ; err == nil && fields > 0; fields-- {
		err = l.readField()
	}
	if err != nil {
		return err
	}
	return l.end()
}

func (l *loader) readField() error {
	var key uint64
	if err := l.items.Decode(&key); err != nil {
		return err
	}
	if key == keyTrees {
		return l.readTrees()
	}
	var value cbor.RawMessage
	err := l.items.Decode(&value)
	l.rest[key] = value
	return err
}

func (l *loader) readTrees() error {
	count, err := l.head(majorArray)
	if err != nil {
		return err
	}
	var nodes []supervisor.NodeState
	for range count {
		clear(nodes)
		saved := supervisor.State{Nodes: nodes[:0]}
		if err := l.items.Decode(&saved); err != nil {
			return err
		}
		t, err := supervisor.FromState(saved)
		if err != nil {
			return err
		}
		l.trees, nodes = append(l.trees, t), saved.Nodes
	}
	return nil
}
