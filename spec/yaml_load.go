package spec

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/aliasdata"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"

	"github.com/selfware/selfware/internal/base/textutil"
)

const secondDocumentMessage = "a second document begins here"

// readYAML converts a normalized text with one document into nodes.
func readYAML(text string) (root *node, fault *Error) {
	fault = forEachDocument(text, tagRules{}, func(document *node, line int) *Error {
		if root != nil {
			return &Error{Line: line, Column: 1, Msg: secondDocumentMessage, Hint: "a file holds one tree"}
		}
		root = document
		return nil
	})
	if fault == nil && root == nil {
		fault = &Error{Line: 1, Column: 1, Msg: "the file is empty", Hint: "a tree needs name and children"}
	}
	return root, fault
}

// forEachDocument calls use for each document of a normalized text that is not empty, with the line on which the document
// begins. It stops at the first error. The limits apply to all documents together.
func forEachDocument(text string, tags tagRules, use func(root *node, line int) *Error) (fault *Error) {
	if count, offset := skimValues(text); count > maxWrittenValues {
		return errorAtOffset(text, offset, fmt.Sprintf("the file has more than %d values", maxWrittenValues), "split it")
	}
	defer func() {
		if r := recover(); r != nil { // a bug in the library must not end a node
			fault = syntaxError(text, fmt.Errorf("%v", r))
		}
	}()
	anchors, err := aliasdata.New(aliasdata.WithStream(true)) // as in Compose, later documents may use an anchor
	if err != nil {
		return syntaxError(text, err)
	}
	loader, err := yaml.NewLoader(strings.NewReader(text), yaml.WithPlugin(anchors, loaderlimits.New(loaderlimits.DepthValue(maxNesting))))
	if err != nil {
		return syntaxError(text, err)
	}
	c := converter{tags: tags, anchored: make(map[*yaml.Node]*node)}
	var size expandedSize
	for c.fault == nil {
		var document yaml.Node
		if err := loader.Load(&document); err == io.EOF {
			c.refuseSpacesAtEnd(text)
			break
		} else if err != nil {
			return syntaxError(text, err)
		}
		body := document.Content[0]
		root := c.convertNode(body)
		if c.fault == nil {
			c.fault = size.check(root)
		}
		if c.fault == nil && !isOmitted(body) {
			c.fault = use(root, document.Line)
		}
	}
	return c.fault
}

// isOmitted reports whether nothing at all is written for a value.
func isOmitted(n *yaml.Node) bool { return n.Tag == "!!null" && n.Value == "" && n.Style == 0 }

// tagRules says which tags a file may have besides YAML's standard tags, such as !!str. Any other tag is refused, because it is
// usually the first word of a text that needs quotes.
type tagRules struct {
	kept []string // become the tag of the node
	// isLenient ignores "!" alone and the tags that are URIs, as Compose does. In a tree file, that would change the
	// meaning of "run: ! grep -q x file".
	isLenient bool
}

var standardTags = []string{"", "!!str", "!!int", "!!float", "!!bool", "!!null", "!!timestamp", "!!binary", "!!merge", "!!seq", "!!map", "!!set", "!!omap", "!!pairs"}

// converter converts the nodes of the YAML library. Its recursion is limited by maxNesting, and does not follow aliases.
type converter struct {
	tags      tagRules
	anchored  map[*yaml.Node]*node // the values with an anchor that have been converted completely
	inBraces  bool                 // a map in flow style is being converted
	lastBlock *node                // the latest value, if it is a text after | or >
	merged    int
	fault     *Error // the first error
}

func (c *converter) recordError(n *node, msg, hint string) {
	if c.fault == nil {
		c.fault = &Error{Line: n.line, Column: n.col, Text: textutil.Shorten(n.text, maxQuoted), Msg: msg, Hint: hint}
	}
}

func (c *converter) convertNode(from *yaml.Node) *node {
	c.lastBlock = nil
	if target := c.anchored[from.Alias]; target != nil {
		return target
	}
	n := &node{line: from.Line, col: from.Column, text: from.Value}
	if c.fault != nil {
		return n
	}
	c.convertTag(n, from.Tag)
	switch from.Kind {
	case yaml.AliasNode:
		c.recordError(n, fmt.Sprintf("the alias *%s is inside its own anchor: the value would contain itself", textutil.Shorten(n.text, maxQuoted)), "")
	case yaml.ScalarNode:
		c.convertScalar(n, from)
	case yaml.SequenceNode:
		c.convertSequence(n, from)
	case yaml.MappingNode:
		c.convertMapping(n, from)
	}
	from.Content = nil // so that a large file is not in memory twice
	if from.Anchor != "" {
		c.anchored[from] = n
	}
	return n
}

func (c *converter) convertTag(n *node, tag string) {
	switch {
	case slices.Contains(standardTags, tag), c.tags.isLenient && (tag == "!" || tag[0] != '!'):
	case slices.Contains(c.tags.kept, tag):
		n.tag = tag
	default:
		c.recordError(n, fmt.Sprintf("the tag %q is not supported", textutil.Shorten(tag, maxQuoted)), "leave it out; put the value in quotes if it is a text")
	}
}

func (c *converter) convertScalar(n *node, from *yaml.Node) {
	if from.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
		c.lastBlock = n
	}
	n.typ = textValue
	switch from.Tag {
	case "!!null":
		n.typ, n.text = nullValue, ""
	case "!!int", "!!bool":
		n.typ = bareValue
	case "!!float":
		if !strings.ContainsAny(n.text, "eE") { // no key takes a number with an exponent
			n.typ = bareValue
		}
	}
	switch {
	case n.tag != "": // as in Compose, "!override null" is a text
		if from.Style == yaml.TaggedStyle && n.text == "" {
			n.typ = nullValue
		}
	case from.Style&yaml.TaggedStyle != 0: // decoding checks the value, and changes only the text of !!binary
		if from.Decode(&n.text) != nil || !utf8.ValidString(n.text) {
			c.recordError(n, fmt.Sprintf("cannot use %q with the tag %s", textutil.Shorten(from.Value, maxQuoted), from.Tag), "correct the value, or leave out the tag")
		}
	}
}

func (c *converter) convertSequence(n *node, from *yaml.Node) {
	n.typ, n.items = listValue, make([]*node, len(from.Content))
	for i, item := range from.Content {
		if from.Style&yaml.FlowStyle != 0 {
			c.refuseItemWithColon(item)
		}
		n.items[i] = c.convertNode(item)
	}
}

func (c *converter) convertMapping(n *node, from *yaml.Node) {
	n.typ, n.pairs = mapValue, make([]pair, 0, len(from.Content)/2)
	var merges []*node
	wasInBraces := c.inBraces
	c.inBraces = from.Style&yaml.FlowStyle != 0
	for entry := range slices.Chunk(from.Content, 2) {
		if c.inBraces {
			c.refuseKeyWithColon(entry[0])
		}
		key, value := c.convertNode(entry[0]), c.convertNode(entry[1])
		switch {
		case entry[0].Tag == "!!merge" && key.text == "<<":
			merges = append(merges, value)
		case key.typ == textValue || key.typ == bareValue:
			n.pairs = append(n.pairs, pair{key, value})
		default:
			c.recordError(key, "a key must be a text, not "+key.describe(), "put it in quotes")
		}
	}
	c.inBraces = wasInBraces
	if len(merges) == 0 {
		return
	}
	own := make(map[string]bool, len(n.pairs))
	for _, p := range n.pairs {
		own[p.key.text] = true
	}
	for _, m := range merges {
		c.mergePairs(n, m, own)
	}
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
		c.recordError(n, fmt.Sprintf("merge keys add more than %d values", maxValues), "")
		return
	}
	for _, p := range from.pairs {
		if !hasKey[p.key.text] {
			hasKey[p.key.text] = true
			n.pairs = append(n.pairs, p)
		}
	}
}
