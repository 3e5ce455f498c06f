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
	// IsText is true for a scalar that YAML reads as text, such as "555" with its quotes, unlike a number or a boolean.
	IsText bool
	// Tag is the YAML tag of the value, such as "!reset". Only [ReadDocuments] sets it.
	Tag string
}

// ReadDocument reads YAML or JSON that is not a tree file, with the limits and errors of [Parse].
// Aliases are expanded, and the expanded document must not be larger than [MaxFile]. An empty file is null.
func ReadDocument(name string, data []byte) (*Value, error) {
	documents, err := ReadDocuments(name, data)
	switch {
	case err != nil:
		return nil, err
	case len(documents) > 1:
		return nil, errorInFile(name, &Error{Line: documents[1].Line, Column: 1, Msg: secondDocumentMessage})
	case len(documents) == 0:
		return &Value{Line: 1, IsNull: true}, nil
	}
	return documents[0], nil
}

// ReadDocuments is like [ReadDocument], but returns all documents of a file that are not empty. The limits apply to them
// together. It also accepts the given tags, each of which must begin with "!".
func ReadDocuments(name string, data []byte, tags ...string) (documents []*Value, err error) {
	text, fault := normalizeText(data)
	if fault != nil {
		return nil, errorInFile(name, fault)
	}
	room := MaxFile
	fault = forEachDocument(text, tagRules{kept: tags, isLenient: true}, func(root *node, line int) *Error {
		documents = append(documents, root.toValue(&room))
		if room < 0 {
			return &Error{Line: line, Column: 1, Msg: fmt.Sprintf("with its aliases written out the file has more than %d bytes", MaxFile)}
		}
		return nil
	})
	if fault != nil {
		return nil, errorInFile(name, fault)
	}
	return documents, nil
}

// toValue converts n into a Value and subtracts its size from *bytesLeft. It stops descending when
// *bytesLeft is negative.
func (n *node) toValue(bytesLeft *int) *Value {
	const punctuation = 8 // approximate bytes for indentation, colon and line break
	v := &Value{Line: n.line, Text: n.text, Tag: n.tag, IsList: n.typ == listValue, IsMap: n.typ == mapValue, IsNull: n.typ == nullValue, IsText: n.typ == textValue}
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
