package spec

import "fmt"

// Value is a value in any YAML or JSON document: a scalar, a list, a map, or null.
type Value struct {
	// Key is its key in the map that holds it.
	Key  string
	Line int
	// Text is a scalar as written, without quotes.
	Text string
	// Items are those of a list or a map, in the order of the file.
	Items                 []*Value
	IsList, IsMap, IsNull bool
}

// ReadDocument reads YAML or JSON that is not a tree file, with the limits and errors of [Parse].
// Aliases are copied; with them a document may be as large as [MaxFile].
func ReadDocument(name string, data []byte) (*Value, error) {
	text, fault := clean(data)
	var root *node
	if fault == nil {
		root, fault = readYAML(text)
	}
	if fault == nil {
		room := MaxFile
		if v := root.export(&room); room >= 0 {
			return v, nil
		}
		fault = &Error{Line: 1, Column: 1, Msg: fmt.Sprintf("with its aliases written out the file has more than %d bytes", MaxFile)}
	}
	fault.File = name
	return nil, Errors{*fault}
}

// export copies n, and takes its size from room. It stops when that is used up.
func (n *node) export(room *int) *Value {
	const punctuation = 8 // about what indentation, colon and line break take
	v := &Value{Line: n.line, Text: n.text, IsList: n.is == listValue, IsMap: n.is == mapValue, IsNull: n.is == nullValue}
	if *room -= punctuation + len(n.text); *room < 0 {
		return v
	}
	for _, item := range n.items {
		v.Items = append(v.Items, item.export(room))
	}
	for _, p := range n.pairs {
		*room -= len(p.key.text)
		item := p.value.export(room)
		item.Key, item.Line = p.key.text, p.key.line
		v.Items = append(v.Items, item)
	}
	return v
}
