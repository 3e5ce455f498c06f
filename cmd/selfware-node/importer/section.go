package importer

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/spec"
)

// setting is a key of the source with its value.
type setting struct {
	spec.Value
	file  string // if it is not in the source itself
	taken bool
}

// String names the setting in a comment, with its value unless that may be a secret.
func (s *setting) String() string {
	what := s.Key
	value := strings.Join(s.texts(), ", ")
	if strings.Trim(value, ", ") != "" && !matches(`(?i)passw|secret|token|^SetCredential|(^|\.)env(ironment)?($|[._])|^StandardInput.`, s.Key) {
		what += "=" + shorten(value)
	}
	return fmt.Sprintf("%s (%s)", what, position(s.file, s.Line))
}

func position(file string, line int) string {
	return strings.TrimPrefix(fmt.Sprintf("%s, line %d", printable(file), line), ", ")
}

// text is the value of a scalar, or empty if there is no such setting.
func (s *setting) text() string {
	if s == nil {
		return ""
	}
	return s.Text
}

// items are those of a list or a map. A scalar is a list of one.
func (s *setting) items() []*spec.Value {
	switch {
	case s == nil || s.IsNull:
		return nil
	case s.IsList || s.IsMap:
		return s.Items
	}
	return []*spec.Value{&s.Value}
}

// texts are the items of a list, the keys of a map, or a scalar.
func (s *setting) texts() (list []string) {
	for _, item := range s.items() {
		if s.IsMap {
			list = append(list, item.Key)
		} else {
			list = append(list, item.Text)
		}
	}
	return list
}

// section holds settings, and remembers which of them a converter has taken.
type section struct {
	name     string
	settings []*setting
}

// sectionOf makes a section of a map, with a prefix before each key.
func sectionOf(prefix string, v *spec.Value) *section {
	sec := &section{name: v.Key}
	for _, item := range v.Items {
		s := &setting{Value: *item}
		s.Key = prefix + s.Key
		sec.settings = append(sec.settings, s)
	}
	return sec
}

// flatten replaces the maps of these keys by their items: deploy by deploy.replicas and so on.
func (sec *section) flatten(keys ...string) {
	for _, key := range keys {
		if s := sec.peek(key); s != nil && s.IsMap {
			s.taken = true
			sec.settings = append(sec.settings, sectionOf(key+".", &s.Value).settings...)
		}
	}
}

// peek returns the last setting with one of the keys, or nil, and does not take it.
func (sec *section) peek(keys ...string) *setting {
	for _, s := range slices.Backward(sec.settings) {
		if slices.Contains(keys, s.Key) {
			return s
		}
	}
	return nil
}

// takeAll returns the settings with one of the keys. An empty one discards those before it.
func (sec *section) takeAll(keys ...string) (list []*setting) {
	for _, s := range sec.settings {
		if slices.Contains(keys, s.Key) {
			s.taken = true
			if list = append(list, s); s.Text == "" && len(s.Items) == 0 {
				list = nil
			}
		}
	}
	return list
}

// take returns the last of takeAll, or nil.
func (sec *section) take(keys ...string) *setting {
	if list := sec.takeAll(keys...); len(list) > 0 {
		return list[len(list)-1]
	}
	return nil
}

// takeIf takes a setting only if its whole value matches an expression, in any case.
func (sec *section) takeIf(key, expr string) bool {
	return matches("^(?i:"+expr+")$", sec.peek(key).text()) && sec.take(key) != nil
}

// The spellings of booleans, for takeIf.
const (
	yes = "1|yes|true|on"
	no  = "0|no|false|off"
)

// enabled takes a boolean whose default is false.
func (sec *section) enabled(key string) bool { return !sec.takeIf(key, no) && sec.takeIf(key, yes) }

// disabled takes a boolean whose default is true.
func (sec *section) disabled(key string) bool { return !sec.takeIf(key, yes) && sec.takeIf(key, no) }

// reason says why settings are not carried over. keys are patterns with *, separated by spaces.
type reason struct{ keys, why string }

const (
	unknownKey = "this setting is not known"
	badValue   = "this value has no equivalent"
)

// skipRest names each setting that nobody has taken.
func (sec *section) skipRest(n *notes, reasons []reason) {
	for _, s := range sec.settings {
		if !s.taken {
			n.skip(s, reasonFor(s.Key, reasons))
		}
	}
}

func reasonFor(key string, reasons []reason) string {
	for _, r := range reasons {
		for glob := range strings.FieldsSeq(r.keys) {
			if ok, _ := path.Match(glob, key); ok {
				return r.why
			}
		}
	}
	return unknownKey
}

// ini is the sections of one or more files in the style of INI. Those of one name are merged.
type ini struct {
	sections []*section
	current  *section
}

func (f *ini) section(name string) *section {
	for _, sec := range f.sections {
		if sec.name == name {
			return sec
		}
	}
	sec := &section{name: name}
	f.sections = append(f.sections, sec)
	return sec
}

// addLine reads the head of a section, or a setting, which it returns. Its key ends at one of
// separators.
func (f *ini) addLine(line, separators, file string, number int) (*setting, error) {
	end := strings.IndexAny(line, separators)
	switch {
	case len(f.sections) > maxPrograms:
		return nil, errTooMany
	case strings.HasPrefix(line, "[") && strings.HasSuffix(line, "]"):
		f.current = f.section(line[1 : len(line)-1])
		return nil, nil
	case end < 1:
		return nil, fmt.Errorf("%s is neither [section] nor key=value", position(file, number))
	case f.current == nil:
		return nil, fmt.Errorf("%s comes before the first [section]", position(file, number))
	case len(f.current.settings) == maxSettings:
		return nil, fmt.Errorf("%s: a section has at most %d settings", position(file, number), maxSettings)
	}
	s := &setting{file: file, Value: spec.Value{Key: strings.TrimSpace(line[:end]), Text: strings.TrimSpace(line[end+1:]), Line: number}}
	f.current.settings = append(f.current.settings, s)
	return s, nil
}
