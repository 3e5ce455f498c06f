package spec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// shellOperators are words that only a shell understands. If they were passed to a program as arguments,
// the command would silently do something that the user did not intend.
var shellOperators = []string{"|", "||", "&", "&&", ";", ";;", "<", ">", ">>", "<<", "2>", "2>>", "2>&1", "&>", ">&2"}

// splitWords splits a command as a POSIX shell does, without any expansion. In single quotes, every
// character is literal. In double quotes, a backslash escapes \ " $ ` and a line break. Outside quotes,
// a backslash escapes any character.
func splitWords(line string) ([]string, error) {
	var s wordSplitter
	for rest := line; rest != ""; {
		var err error
		if rest, err = s.consumeNext(rest); err != nil {
			return nil, err
		}
	}
	if err := s.endWord(); err != nil {
		return nil, err
	}
	return s.words, nil
}

type wordSplitter struct {
	words    []string
	word     strings.Builder
	inWord   bool // a word has begun; it may still be empty
	unquoted bool // no character of the current word was quoted
}

func (s *wordSplitter) beginWord(quoted bool) {
	if !s.inWord {
		s.inWord, s.unquoted = true, true
	}
	s.unquoted = s.unquoted && !quoted
}

func (s *wordSplitter) endWord() error {
	if !s.inWord {
		return nil
	}
	w := s.word.String()
	if s.unquoted && slices.Contains(shellOperators, w) {
		return fmt.Errorf("%q is shell syntax, and no shell runs this", w)
	}
	s.words = append(s.words, w)
	s.word.Reset()
	s.inWord = false
	return nil
}

// consumeNext consumes one character or one quoted string from the start of line.
func (s *wordSplitter) consumeNext(line string) (rest string, err error) {
	switch c := line[0]; c {
	case ' ', '\t', '\n':
		return line[1:], s.endWord()
	case '\'':
		s.beginWord(true)
		text, rest, closed := strings.Cut(line[1:], "'")
		if !closed {
			return "", fmt.Errorf("the single quote before %q is never closed", textutil.Shorten(line[1:], maxQuoted))
		}
		s.word.WriteString(text)
		return rest, nil
	case '"':
		s.beginWord(true)
		return s.consumeDoubleQuoted(line[1:])
	case '\\':
		if len(line) == 1 {
			return "", fmt.Errorf("nothing follows the last backslash")
		}
		if line[1] != '\n' {
			s.beginWord(true)
			s.word.WriteByte(line[1])
		}
		return line[2:], nil
	default:
		s.beginWord(false)
		s.word.WriteByte(c)
		return line[1:], nil
	}
}

func (s *wordSplitter) consumeDoubleQuoted(line string) (rest string, err error) {
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '"':
			return line[i+1:], nil
		case c == '\\' && i+1 < len(line) && strings.IndexByte("\\\"$`\n", line[i+1]) >= 0:
			i++
			if line[i] != '\n' {
				s.word.WriteByte(line[i])
			}
		default:
			s.word.WriteByte(c)
		}
	}
	return "", fmt.Errorf("the double quote before %q is never closed", textutil.Shorten(line, maxQuoted))
}

// commandKind accepts a command: a list of words, or one string that is split into words.
func commandKind() kind[[]string] {
	k := listKind(`a list of words or one text, such as [redis-server, --port, "6379"]`)
	one := k.read
	k.read = func(r *reader, n *node) ([]string, bool) {
		if n.typ == listValue {
			return readArgv(r, n)
		}
		if _, ok := one(r, n); !ok {
			return nil, false
		}
		words, err := splitWords(n.text)
		switch {
		case err != nil:
			r.addError(n, `quote it, or run a shell: [sh, -c, "…"]`, "%s: cannot split %q into words: %v", r.key, textutil.Shorten(n.text, maxQuoted), err)
		case len(words) == 0 || words[0] == "":
			r.addError(n, "", "%s is empty", r.key)
		default:
			return words, true
		}
		return nil, false
	}
	return k
}

func readArgv(r *reader, n *node) ([]string, bool) {
	words, ok := readList(r, n, "", scalarKind().read)
	if ok && (len(words) == 0 || words[0] == "") {
		r.addError(n, `write the program and its arguments, such as [redis-server, --port, "6379"]`, "%s is empty", r.key)
		return nil, false
	}
	return words, ok
}
