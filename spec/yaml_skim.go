package spec

import (
	"fmt"
	"strings"

	"github.com/selfware/selfware/tree"
)

// skimAbove is the size of a file from which the YAML library may need tens of megabytes.
const skimAbove = 64 << 10

// skimYAML refuses a large file that is clearly beyond a limit. The YAML library cannot do that: it holds all
// tokens of a file in memory before it returns the first. For a large file, it also returns where the
// items of all lists with the key "children" begin, up to one more than a tree can have.
func skimYAML(text string) (children []childStart, fault *Error) {
	if len(text) <= skimAbove {
		return nil, nil
	}
	s := skimmer{text: text}
	fault = s.skim()
	return s.children, fault
}

// CountValues returns a lower bound for the number of list items and map entries in a YAML document, with its
// aliases written out. It needs little time and memory, so a caller with a lower limit than [ReadDocument] can
// refuse a document before it is parsed.
func CountValues(text string) int {
	s := skimmer{text: text}
	if len(text) <= skimAbove || strings.Contains(text, "\r") || s.skim() != nil || s.aliases.gaveUp {
		return 0
	}
	return s.aliases.open[0].current.value.values
}

// skimmer counts the dashes, colons and commas outside of texts and comments. It checks no syntax and has no
// effect on how a file is read. What it overlooks is counted after parsing.
type skimmer struct {
	text           string
	pos, lineStart int
	values         int
	children       []childStart
	headers        int // lines that begin with ---
	aliases        aliasCounter
	anchorEnd      int // the offset after the latest anchor

	blocks        tokenGuard // tracks the open lists and maps in block style
	brackets      []skimmedBracket
	entryBegins   bool   // the previous token is a comma or an opening bracket
	word          string // the latest text
	wordColumn    int
	wordHasAnchor bool
	key           string // the key whose value comes next, if any
}

type skimmedBracket struct {
	isMap     bool
	childList int // as in openBlock
}

// childStart is the place of a child in the file.
type childStart struct {
	offset int // of the child in flow style, or else of its line
	list   int // identifies the list that it is in
	inFlow bool
}

func (s *skimmer) skim() *Error {
	s.aliases = newAliasCounter()
	for s.pos < len(s.text) {
		start := s.pos
		switch s.text[start] {
		case '\n':
			s.pos++
			s.lineStart = s.pos
		case ' ', '\t':
			s.pos++
		case '#':
			s.pos = endOfLine(s.text, start)
		default:
			s.skipToken()
		}
		s.blocks.flowDepth = len(s.brackets)
		msg, hint := s.blocks.exceededLimit()
		if s.values > maxValues {
			msg = fmt.Sprintf("the file has more than %d values", maxValues)
		}
		if s.headers > 1 {
			msg, hint = "a second document begins here", "a file holds one tree"
		}
		if msg != "" {
			return errorAtOffset(s.text, start, msg, hint)
		}
	}
	return s.aliases.finish(s.text)
}

// depth returns the number of open lists and maps.
func (s *skimmer) depth() int { return len(s.blocks.stack) + len(s.brackets) }

func (s *skimmer) isInFlowMap() bool {
	return len(s.brackets) > 0 && s.brackets[len(s.brackets)-1].isMap
}

func (s *skimmer) skipToken() {
	start, c, key := s.pos, s.text[s.pos], s.key
	inFlow, isFirst := len(s.brackets) > 0, s.entryBegins
	if isFirst && c != ']' && c != '}' && c != ',' {
		s.countValue(childStart{offset: start, list: s.brackets[len(s.brackets)-1].childList, inFlow: true})
		s.aliases.beginEntry(s.depth(), start, s.isInFlowMap())
	}
	childList := 0
	if key == "children" && c != '{' {
		childList = start
	}
	s.pos, s.key, s.entryBegins = start+1, "", false
	switch {
	case c == '[' || c == '{':
		s.aliases.useWordAsValue()
		s.brackets = append(s.brackets, skimmedBracket{isMap: c == '{', childList: childList})
		s.entryBegins = true
	case inFlow && (c == ']' || c == '}'):
		s.brackets = s.brackets[:len(s.brackets)-1]
		s.aliases.closeBelow(s.depth())
	case inFlow && c == ',':
		s.entryBegins = true
	case inFlow && c == ':':
		s.beginValue()
	case c == ':' && s.isSeparator(s.pos):
		s.beginValue()
	case !inFlow && c == '-' && s.isSeparator(s.pos):
		s.addBlockEntry(openBlock{column: start - s.lineStart, list: true, childList: childList})
	case start == s.lineStart && strings.HasPrefix(s.text[start:], "---") && s.isSeparator(start+3):
		s.pos, s.headers = start+3, s.headers+1
	case c == '&':
		for !s.isSeparator(s.pos) && strings.IndexByte(",]}", s.text[s.pos]) < 0 {
			s.pos++
		}
		s.key, s.anchorEnd = key, s.pos
		s.aliases.addAnchor(s.text[start+1:s.pos], isFirst && s.isInFlowMap())
	case !inFlow && (c == '|' || c == '>'):
		s.skipIndentedLines()
		s.aliases.addWord(s.text[start:s.pos])
	case c == '"' || c == '\'':
		s.pos = endOfQuoted(s.text, start)
		s.recordWord(start)
		s.word = strings.Trim(s.word, `"'`)
	default:
		s.skipPlain(isFirst)
		s.recordWord(start)
	}
}

// recordWord records the text or the alias that begins at start and has just been skipped.
func (s *skimmer) recordWord(start int) {
	s.word, s.wordColumn = s.text[start:s.pos], start-s.lineStart
	s.wordHasAnchor = s.anchorEnd > s.lineStart && len(strings.TrimRight(s.text[:start], " \t")) == s.anchorEnd
	s.aliases.addWord(s.word)
}

// beginValue handles the colon after a key.
func (s *skimmer) beginValue() {
	inFlow, written := len(s.brackets) > 0, s.aliases.takeKey()
	if s.wordHasAnchor || written == "" || inFlow && !s.isInFlowMap() {
		s.aliases.gaveUp = true
	}
	if !inFlow {
		s.addBlockEntry(openBlock{column: s.wordColumn})
	}
	s.key, s.aliases.innermost().current.key = s.word, written
}

func (s *skimmer) isSeparator(offset int) bool {
	return offset >= len(s.text) || isWhiteSpace(s.text[offset])
}

// countValue counts a list item or a map entry. It is a child unless at.list is 0.
func (s *skimmer) countValue(at childStart) {
	s.values++
	if at.list != 0 && len(s.children) <= tree.MaxChildren {
		s.children = append(s.children, at)
	}
}

func (s *skimmer) addBlockEntry(block openBlock) {
	s.blocks.addEntry(block)
	s.aliases.beginEntry(s.depth(), min(s.lineStart+block.column, s.pos), !block.list)
	s.countValue(childStart{offset: s.lineStart, list: s.blocks.stack[len(s.blocks.stack)-1].childList})
}

// skipPlain skips the rest of a text without quotes. isFirst says that the text begins an entry in brackets.
func (s *skimmer) skipPlain(isFirst bool) {
	inFlow, inMap := len(s.brackets) > 0, s.isInFlowMap()
	for ; s.pos < len(s.text); s.pos++ {
		switch c := s.text[s.pos]; {
		case c == '#' && s.isSeparator(s.pos-1), inFlow && strings.IndexByte(",[]{}", c) >= 0:
			return
		case c == ':' && (inMap && isFirst || !inMap && s.isSeparator(s.pos+1)):
			return
		case c == '\n' && !inFlow:
			s.skipIndentedLines()
			return
		}
	}
}

// skipIndentedLines skips the rest of the line, and all lines that are indented further than the current
// entry.
func (s *skimmer) skipIndentedLines() {
	column := -1
	if n := len(s.blocks.stack); n > 0 {
		column = s.blocks.stack[n-1].column
	}
	for s.pos = endOfLine(s.text, s.pos); s.pos < len(s.text); {
		end := endOfLine(s.text, s.pos+1)
		line := s.text[s.pos+1 : end]
		if content := strings.TrimLeft(line, " \t"); content != "" && len(line)-len(content) <= column {
			return
		}
		s.pos = end
	}
}
