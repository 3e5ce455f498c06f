package spec

import "fmt"

// Value is a value in any YAML or JSON document: a scalar, a list, a map, or null.
type Value struct {
	// Key is the key of this value in the enclosing map.
	Key  string
	Line int
	// Text is a scalar as written, without quotes.
	Text string
	// Items holds the elements of a list or a map, in the order of the file.
	Items                 []*Value
	IsList, IsMap, IsNull bool
	// Tag is the YAML tag of the value, such as "!reset". Only [ReadDocumentWithTags] sets it.
	Tag string
}

// ReadDocument reads YAML or JSON that is not a tree file, with the limits and errors of [Parse].
// Aliases are expanded, and the expanded document must not be larger than [MaxFile].
func ReadDocument(name string, data []byte) (*Value, error) {
	return ReadDocumentWithTags(name, data)
}

// ReadDocumentWithTags is like [ReadDocument], but accepts the given tags. Each must begin with "!".
func ReadDocumentWithTags(name string, data []byte, tags ...string) (*Value, error) {
	text, fault := normalizeText(data)
	var root *node
	if fault == nil {
		root, fault = readYAML(text, tags...)
	}
	if fault == nil {
		room := MaxFile
		if v := root.toValue(&room); room >= 0 {
			return v, nil
		}
		fault = &Error{Line: 1, Column: 1, Msg: fmt.Sprintf("with its aliases written out the file has more than %d bytes", MaxFile)}
	}
	fault.File = name
	return nil, Errors{*fault}
}

// toValue converts n into a Value and subtracts its size from *bytesLeft. It stops descending when
// *bytesLeft is negative.
func (n *node) toValue(bytesLeft *int) *Value {
	const punctuation = 8 // approximate bytes for indentation, colon and line break
	v := &Value{Line: n.line, Text: n.text, Tag: n.tag, IsList: n.typ == listValue, IsMap: n.typ == mapValue, IsNull: n.typ == nullValue}
	*bytesLeft -= punctuation + len(n.text)
	if *bytesLeft < 0 {
		return v
	}
	for _, item := range n.items {
		v.Items = append(v.Items, item.toValue(bytesLeft))
	}
	for _, p := range n.pairs {
		*bytesLeft -= len(p.key.text)
		item := p.value.toValue(bytesLeft)
		item.Key, item.Line = p.key.text, p.key.line
		v.Items = append(v.Items, item)
	}
	return v
}
