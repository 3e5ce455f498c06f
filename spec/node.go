package spec

import (
	"errors"
	"fmt"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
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
	tag       string // such as "!reset"; only ReadDocumentWithTags accepts tags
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
		return truncateText(n.text)
	}
	return fmt.Sprintf("%q", truncateText(n.text))
}

// readYAML converts a normalized text into nodes. It refuses all tags except acceptedTags.
func readYAML(text string, acceptedTags ...string) (*node, *Error) {
	if _, fault := skimYAML(text); fault != nil {
		return nil, fault
	}
	return buildYAML(text, acceptedTags...)
}

// buildYAML converts a text that skimYAML has accepted into nodes.
func buildYAML(text string, acceptedTags ...string) (*node, *Error) {
	root, fault := parseWithLibrary(text, make(map[string]*node), acceptedTags...)
	if fault != nil {
		if strings.Contains(lineAt(text, fault.Line), "\u00a0") {
			fault.Hint = "this line has a no-break space (U+00A0), which YAML does not count as a space"
		}
		return nil, fault
	}
	size := expandedSize{furthest: root}
	if fault := size.check(root); fault != nil {
		return nil, fault
	}
	return root, nil
}

// parseWithLibrary runs the scanner and the parser of the YAML library, and works around their faults. A
// panic of the library is reported as an error of the file, so that it cannot end the process.
// anchors has the anchors that are known before the text, and receives those in it.
func parseWithLibrary(text string, anchors map[string]*node, acceptedTags ...string) (root *node, fault *Error) {
	defer func() {
		if r := recover(); r != nil {
			root, fault = nil, &Error{Line: 1, Column: 1, Msg: fmt.Sprintf("cannot read this as YAML: %v", r)}
		}
	}()
	masked := maskForScanner(text)
	tokens, fault := (&tokenGuard{acceptedTags: acceptedTags}).tokenize(masked)
	if fault == nil {
		tokens, fault = restoreScalars(tokens, text, masked)
	}
	c := converter{anchors: anchors}
	if fault == nil {
		tokens, c.tags, fault = removeTags(tokens)
	}
	if fault != nil {
		return nil, fault
	}
	restoreKeys := hideKeys(tokens)
	file, err := parser.Parse(addEmptyValues(tokens), 0, parser.AllowDuplicateMapKey())
	restoreKeys()
	if err != nil {
		return nil, syntaxError(err)
	}
	return c.convertSingleDocument(file)
}

func (c *converter) convertSingleDocument(file *ast.File) (*node, *Error) {
	var body ast.Node
	for _, doc := range file.Docs {
		switch {
		case doc.Body == nil:
		case body == nil:
			body = doc.Body
		default:
			line, col := startPosition(doc.Body)
			return nil, &Error{Line: line, Column: col, Msg: "a second document begins here", Hint: "a file holds one tree"}
		}
	}
	if body == nil {
		return nil, &Error{Line: 1, Column: 1, Msg: "the file is empty", Hint: "a tree needs name and children"}
	}
	root := c.convert(body)
	return root, c.fault
}

func syntaxError(err error) *Error {
	var y yaml.Error
	if !errors.As(err, &y) || y.GetToken() == nil {
		return &Error{Line: 1, Column: 1, Msg: "cannot read this as YAML: " + truncateText(err.Error())}
	}
	return invalidYAMLError(y.GetToken(), y.GetMessage())
}

// converter converts the syntax tree of the YAML library into nodes. Its recursion is limited by
// tokenGuard, and does not follow aliases.
type converter struct {
	anchors map[string]*node // nil while the anchor's value is being read
	tags    valueTags
	merged  int
	fault   *Error // the first error
}

func (c *converter) recordError(n *node, msg, hint string) *node {
	if c.fault == nil {
		c.fault = &Error{Line: n.line, Column: n.col, Text: truncateText(n.text), Msg: msg, Hint: hint}
	}
	return n
}

func (c *converter) convert(from ast.Node) *node {
	n := &node{line: 1, col: 1}
	if from == nil || c.fault != nil {
		return n
	}
	n.line, n.col = startPosition(from)
	switch v := from.(type) {
	case *ast.NullNode:
	case *ast.StringNode:
		n.typ, n.text = textValue, v.Token.Value // v.Value is empty for a key; see hideKeys
	case *ast.LiteralNode:
		n.typ, n.text = textValue, v.Value.Value
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
		n.typ, n.text = bareValue, from.GetToken().Value
	case *ast.SequenceNode:
		n.typ = listValue
		for _, item := range v.Values {
			n.items = append(n.items, c.convert(item))
		}
	case *ast.MappingNode:
		return c.convertMapping(n, v.Values)
	case *ast.MappingValueNode:
		return c.convertMapping(n, []*ast.MappingValueNode{v})
	case *ast.AnchorNode:
		return c.convertAnchor(n, v)
	case *ast.AliasNode:
		return c.resolveAlias(n, v)
	default:
		c.recordError(n, fmt.Sprintf("%s is not supported here", strings.ToLower(from.Type().String())), "")
	}
	return n
}

func (c *converter) convertMapping(n *node, values []*ast.MappingValueNode) *node {
	n.typ = mapValue
	var merges []*node
	own := make(map[string]bool, len(values))
	for _, v := range values {
		value := c.tags.apply(v.Start, c.convert(v.Value))
		if _, merge := v.Key.(*ast.MergeKeyNode); merge {
			merges = append(merges, value)
			continue
		}
		key := c.convert(v.Key)
		if key.typ != textValue && key.typ != bareValue {
			return c.recordError(key, "a key must be a text", "")
		}
		own[key.text] = true
		n.pairs = append(n.pairs, pair{key, value})
	}
	for _, m := range merges {
		c.mergePairs(n, m, own)
	}
	return n
}

// mergePairs implements the merge key (<<). from is a map or a list of maps. Each of its pairs is added
// to n, unless n already has the key.
func (c *converter) mergePairs(n, from *node, hasKey map[string]bool) {
	if c.fault != nil {
		return
	}
	if from.typ == listValue {
		for _, item := range from.items {
			if item.typ == mapValue {
				c.mergePairs(n, item, hasKey)
			} else {
				c.recordError(item, "<< takes a map or a list of maps, not "+item.describe(), "")
			}
		}
		return
	}
	if from.typ != mapValue {
		c.recordError(from, "<< takes a map or a list of maps, not "+from.describe(), "")
	}
	c.merged += max(1, len(from.pairs))
	if c.merged > maxValues {
		c.recordError(n, tooManyMergedMessage, "")
		return
	}
	for _, p := range from.pairs {
		if !hasKey[p.key.text] {
			hasKey[p.key.text] = true
			n.pairs = append(n.pairs, p)
		}
	}
}

func (c *converter) convertAnchor(n *node, v *ast.AnchorNode) *node {
	name := v.Name.GetToken().Value
	c.anchors[name] = nil
	value := c.tags.apply(v.Name.GetToken(), c.convert(v.Value))
	c.anchors[name] = value
	return value
}

func (c *converter) resolveAlias(n *node, v *ast.AliasNode) *node {
	n.text = v.Value.GetToken().Value
	value, known := c.anchors[n.text]
	switch {
	case !known:
		return c.recordError(n, fmt.Sprintf("the alias *%s has no anchor before it", truncateText(n.text)), "write &"+truncateText(n.text)+" before the value it stands for")
	case value == nil:
		return c.recordError(n, fmt.Sprintf("the alias *%s is inside its own anchor: the value would contain itself", truncateText(n.text)), "")
	}
	return value
}

// startPosition returns where a value begins. For a map, that is its bracket or its first key.
func startPosition(n ast.Node) (line, col int) {
	tk := n.GetToken()
	switch v := n.(type) {
	case *ast.MappingNode:
		if !v.IsFlowStyle && len(v.Values) > 0 {
			return startPosition(v.Values[0])
		}
		tk = v.Start
	case *ast.MappingValueNode:
		if v.Key != nil {
			tk = v.Key.GetToken()
		}
	case *ast.AnchorNode:
		tk = v.Start
	}
	return tokenPosition(tk)
}

func tokenPosition(tk *token.Token) (line, col int) {
	if tk == nil || tk.Position == nil {
		return 1, 1
	}
	return max(1, tk.Position.Line), max(1, tk.Position.Column)
}
