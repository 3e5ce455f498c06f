package spec

import (
	"fmt"
	"strings"
)

// aliasCounter receives the tokens that the skimmer finds, and adds up the size of the file with its aliases
// written out. Its result is a lower bound of what expandedSize counts after parsing. It gives up at rare
// syntax that the skimmer does not follow exactly, such as a tag or an anchor on a key.
type aliasCounter struct {
	open    []openValue // the file itself, and then the open lists and maps
	anchors map[string]skimmedValue
	merged  int // as in converter
	gaveUp  bool

	// The latest scalar or alias. Only the next token shows whether it is a key or a value.
	word      string
	wordValue skimmedValue

	msg    string // describes the limit that is exceeded, if any
	offset int    // where the limit is exceeded
}

type skimmedSize struct{ values, bytes int }

// add stops just above the limits, so that nested aliases cannot cause an overflow.
func (s *skimmedSize) add(other skimmedSize) {
	s.values, s.bytes = min(s.values+other.values, maxValues+1), min(s.bytes+other.bytes, MaxFile+1)
}

type skimmedValue struct {
	skimmedSize
	keyCount int
	entries  []skimmedEntry // of a map, if all its keys are known
}

// skimmedEntry is a list item or a map entry. Its size includes the key.
type skimmedEntry struct {
	skimmedSize
	key string
}

// openValue is a list or a map that has not ended yet.
type openValue struct {
	skimmedValue  // the entries that have ended
	isMap         bool
	hasUnknownKey bool
	mergeSource   *skimmedValue // the value of the first merge key

	current openEntry
}

type openEntry struct {
	isOpen      bool
	offset      int
	key, anchor string // as written
	value       skimmedValue
}

func (e *openEntry) isMerge() bool { return strings.Contains(e.key, "<<") }

func newAliasCounter() aliasCounter {
	return aliasCounter{open: make([]openValue, 1), anchors: make(map[string]skimmedValue)}
}

func (c *aliasCounter) innermost() *openValue { return &c.open[len(c.open)-1] }

// addWord records a scalar or an alias, as it is written.
func (c *aliasCounter) addWord(word string) {
	c.useWordAsValue()
	firstLine, otherLines, _ := strings.Cut(word, "\n")
	c.word = strings.TrimSpace(firstLine)
	switch word[0] {
	case '*':
		c.wordValue = c.anchors[c.word[1:]]
	case '!', '?', '%':
		c.gaveUp = true
	case '|', '>':
		c.wordValue.bytes = countCertainBytes(otherLines)
	default:
		c.wordValue.bytes = countCertainBytes(word)
	}
}

// countCertainBytes returns a lower bound for the length of a scalar that is written as text. It leaves out
// the rest of a line after what may be an escape or a comment.
func countCertainBytes(text string) (count int) {
	for line := range strings.Lines(text) {
		if end := strings.IndexAny(line, `\#`); end >= 0 {
			line = line[:end]
		}
		line = strings.Trim(line, " \t\n\"':.~")
		if !strings.EqualFold(line, "null") {
			count += len(line) - strings.Count(line, "''")
		}
	}
	return count
}

func (c *aliasCounter) useWordAsValue() {
	if c.word != "" {
		c.innermost().current.value = c.wordValue
	}
	c.word, c.wordValue = "", skimmedValue{}
}

// addAnchor records an anchor for the value of the current entry.
func (c *aliasCounter) addAnchor(name string, isOnKey bool) {
	c.useWordAsValue()
	e := &c.innermost().current
	c.gaveUp = c.gaveUp || isOnKey || e.anchor != ""
	e.anchor = name
}

// takeKey returns the latest word, which has turned out to be a key.
func (c *aliasCounter) takeKey() string {
	key := c.word
	c.word, c.wordValue = "", skimmedValue{}
	return key
}

// beginEntry begins an entry of the list or map at the given depth, and ends all that is nested deeper.
func (c *aliasCounter) beginEntry(depth, offset int, isMap bool) {
	c.closeBelow(depth)
	for len(c.open) <= depth {
		c.open = append(c.open, openValue{isMap: isMap})
	}
	c.endEntry()
	c.innermost().current = openEntry{isOpen: true, offset: offset}
}

// closeBelow ends the lists and maps that are nested deeper than depth.
func (c *aliasCounter) closeBelow(depth int) {
	c.useWordAsValue()
	for len(c.open) > depth+1 {
		c.endEntry()
		c.addMergedEntries()
		value := c.innermost().skimmedValue
		c.open = c.open[:len(c.open)-1]
		c.innermost().current.value = value
	}
}

func (c *aliasCounter) endEntry() {
	v := c.innermost()
	e := &v.current
	if e.anchor != "" {
		c.anchors[e.anchor] = e.value
	}
	switch {
	case !e.isOpen:
	case e.key == "<<":
		if v.mergeSource == nil {
			v.mergeSource = new(e.value)
		}
		c.merged += e.value.keyCount
		if c.merged > maxValues && !c.gaveUp {
			c.msg, c.offset, c.gaveUp = tooManyMergedMessage, e.offset, true
		}
	case e.isMerge():
		c.gaveUp = true
	default:
		entry := skimmedEntry{skimmedSize{1, 0}, strings.Trim(e.key, `"'`)}
		if isPlainKey(entry.key) {
			entry.bytes = countCertainBytes(entry.key)
		}
		entry.add(e.value.skimmedSize)
		c.addEntry(entry)
	}
}

// isPlainKey reports whether a key certainly means what is written.
func isPlainKey(key string) bool { return key != "" && !strings.ContainsAny(key, "\\\"'*: \t") }

func (c *aliasCounter) addEntry(entry skimmedEntry) {
	v := c.innermost()
	v.add(entry.skimmedSize)
	if v.isMap {
		v.keyCount++
		v.hasUnknownKey = v.hasUnknownKey || !isPlainKey(entry.key) || v.keyCount > maxKeys
	}
	if v.hasUnknownKey {
		v.entries = nil
	} else if v.isMap {
		v.entries = append(v.entries, entry)
	}
	exceeded := describeExceededSize(v.values, v.bytes)
	if exceeded == "" || c.msg != "" || c.gaveUp {
		return
	}
	for i := range len(c.open) - 1 {
		if c.open[i].current.isMerge() { // the map that merges this value may replace it
			c.gaveUp = true
			return
		}
	}
	c.msg, c.offset = fmt.Sprintf(expandedFormat, exceeded), v.current.offset
}

// addMergedEntries adds the entries that the innermost map certainly gets from its merge key.
func (c *aliasCounter) addMergedEntries() {
	v := c.innermost()
	if v.mergeSource == nil || v.hasUnknownKey || c.gaveUp {
		return
	}
	hasKey := make(map[string]bool)
	for _, entry := range v.entries {
		hasKey[entry.key] = true
	}
	for _, entry := range v.mergeSource.entries {
		if !hasKey[entry.key] {
			hasKey[entry.key] = true
			c.addEntry(entry)
		}
	}
}

// finish returns an error if the text certainly exceeds a limit.
func (c *aliasCounter) finish(text string) *Error {
	c.closeBelow(0)
	if c.msg == "" {
		return nil
	}
	return errorAtOffset(text, c.offset, c.msg, expandedHint)
}
