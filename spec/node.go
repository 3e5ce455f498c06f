package spec

import (
	"fmt"

	"github.com/selfware/selfware/internal/base/textutil"
)

// valueType is the type of a YAML value.
type valueType int

const (
	nullValue valueType = iota
	textValue           // a quoted or plain text
	bareValue           // a plain number or boolean
	listValue
	mapValue
)

// node is a YAML value with its position. An alias is a second pointer to the same node.
type node struct {
	typ       valueType
	line, col int
	text      string // a scalar as written, but without quotes
	tag       string // such as "!reset"; only ReadDocuments accepts such tags
	items     []*node
	pairs     []pair
}

type pair struct{ key, value *node }

// get returns the pair with the given key. If the key occurs twice, it returns the last pair.
func (n *node) get(key string) (pair, bool) {
	for i := len(n.pairs) - 1; i >= 0; i-- {
		if n.pairs[i].key.text == key {
			return n.pairs[i], true
		}
	}
	return pair{}, false
}

// find returns the value at a path of keys, or nil if there is none. n may be nil.
func (n *node) find(keys ...string) *node {
	for _, key := range keys {
		if n == nil {
			return nil
		}
		p, _ := n.get(key)
		n = p.value
	}
	return n
}

// describe returns a short description of the value for an error message.
func (n *node) describe() string {
	switch n.typ {
	case nullValue:
		return "nothing"
	case listValue:
		return "a list"
	case mapValue:
		return "a map"
	case bareValue:
		return textutil.Shorten(n.text, maxQuoted)
	}
	return fmt.Sprintf("%q", textutil.Shorten(n.text, maxQuoted))
}
