package importer

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/spec"
)

// setting is a key of the source file with its value.
type setting struct {
	spec.Value
	file      string // set only if the setting comes from another file than the source
	taken     bool
	isPrivate bool // messages must not show its value
	// origin is the value in a Compose file, if the setting comes from one.
	origin *compose.Value
	// hasOutsideText is true if .env or the environment has supplied a part of its value.
	hasOutsideText bool
}

// String names the setting in a comment, with its value unless that may be a secret.
func (s *setting) String() string {
	what := s.Key
	value := strings.Join(s.itemTexts(), ", ")
	if strings.Trim(value, ", ") != "" && !s.isPrivate && !matchesRegexp(`(?i)passw|secret|token|^SetCredential|(^|\.)env(ironment)?($|[._])|^StandardInput.`, s.Key) {
		what += "=" + textutil.Shorten(value, maxQuoted)
	}
	return fmt.Sprintf("%s (%s)", what, formatPosition(s.file, s.Line))
}

func formatPosition(file string, line int) string {
	return strings.TrimPrefix(fmt.Sprintf("%s, line %d", textutil.BlankUnprintable(file), line), ", ")
}

// textOrEmpty returns the value of a scalar, or "" if s is nil.
func (s *setting) textOrEmpty() string {
	if s == nil {
		return ""
	}
	return s.Text
}

// listItems returns the items of a list or a map. A scalar counts as a list with one item.
func (s *setting) listItems() []*spec.Value {
	switch {
	case s == nil || s.IsNull:
		return nil
	case s.IsList || s.IsMap:
		return s.Items
	}
	return []*spec.Value{&s.Value}
}

// itemTexts returns the items of a list, the keys of a map, or a scalar.
func (s *setting) itemTexts() (list []string) {
	for _, item := range s.listItems() {
		if s.IsMap {
			list = append(list, item.Key)
		} else {
			list = append(list, item.Text)
		}
	}
	return list
}

// countCopies adds n copies of settings to the size of the result, and reports whether that is still
// within its limit.
func (src *source) countCopies(n int) bool {
	const bytesPerCopy = 64 // a line with a short key, or a comment
	src.expanded += n * bytesPerCopy
	return src.checkSizeLimits() == nil
}

// section holds settings, and remembers which of them a converter has taken.
type section struct {
	name     string
	settings []*setting
}

// sectionFromMap makes a section from a map, with a prefix before each key.
func sectionFromMap(prefix string, v *spec.Value) *section {
	sec := &section{name: v.Key}
	for _, item := range v.Items {
		s := &setting{Value: *item}
		s.Key = prefix + s.Key
		sec.settings = append(sec.settings, s)
	}
	return sec
}

// peekSetting returns the last setting with one of the keys, or nil. It does not mark the setting as
// taken.
func (sec *section) peekSetting(keys ...string) *setting {
	for _, s := range slices.Backward(sec.settings) {
		if slices.Contains(keys, s.Key) {
			return s
		}
	}
	return nil
}

// takeSettings returns the settings with one of the keys, and marks them as taken. An empty setting
// discards those before it.
func (sec *section) takeSettings(keys ...string) (list []*setting) {
	for _, s := range sec.settings {
		if slices.Contains(keys, s.Key) {
			s.taken = true
			list = append(list, s)
			if s.Text == "" && len(s.Items) == 0 {
				list = nil
			}
		}
	}
	return list
}

// takeSetting is like takeSettings, but returns only the last setting, or nil.
func (sec *section) takeSetting(keys ...string) *setting {
	if list := sec.takeSettings(keys...); len(list) > 0 {
		return list[len(list)-1]
	}
	return nil
}

// takeIfMatches takes a setting only if its whole value matches a regular expression, ignoring case.
func (sec *section) takeIfMatches(key, expr string) bool {
	return matchesRegexp("^(?i:"+expr+")$", sec.peekSetting(key).textOrEmpty()) && sec.takeSetting(key) != nil
}

// takeMatchingKeys takes and returns the remaining settings whose keys match one of the patterns, which are
// written as in skipReason.
func (sec *section) takeMatchingKeys(patterns string) (list []*setting) {
	for _, s := range sec.settings {
		if !s.taken && matchesKeyPatterns(s.Key, patterns) {
			s.taken = true
			list = append(list, s)
		}
	}
	return list
}

// The spellings of booleans, for takeIfMatches.
const (
	truePattern  = "1|y|yes|t|true|on"
	falsePattern = "0|n|no|f|false|off"
)

// takeEnabled takes a boolean whose default is false, and reports whether it is true.
func (sec *section) takeEnabled(key string) bool {
	return !sec.takeIfMatches(key, falsePattern) && sec.takeIfMatches(key, truePattern)
}

// takeDisabled takes a boolean whose default is true, and reports whether it is false.
func (sec *section) takeDisabled(key string) bool {
	return !sec.takeIfMatches(key, truePattern) && sec.takeIfMatches(key, falsePattern)
}

// skipReason says why settings are not carried over. keys are patterns with *, separated by spaces.
type skipReason struct{ keys, why string }

const (
	unknownKey   = "this setting is not known"
	unknownValue = "this value is not known"
	badValue     = "this value has no equivalent"
)

// noteUntakenSettings notes each setting that no converter has taken as skipped.
func (sec *section) noteUntakenSettings(n *notes, reasons []skipReason) {
	for _, s := range sec.settings {
		if !s.taken {
			n.noteSkipped(s, skipReasonFor(s.Key, reasons))
		}
	}
}

func skipReasonFor(key string, reasons []skipReason) string {
	for _, r := range reasons {
		if matchesKeyPatterns(key, r.keys) {
			return r.why
		}
	}
	return unknownKey
}

func matchesKeyPatterns(key, patterns string) bool {
	for glob := range strings.FieldsSeq(patterns) {
		if ok, _ := path.Match(glob, key); ok {
			return true
		}
	}
	return false
}

// iniFile holds the sections of one or more files in INI style. Sections with the same name are merged.
type iniFile struct {
	sections []*section
	current  *section
}

func (f *iniFile) findOrAddSection(name string) *section {
	for _, sec := range f.sections {
		if sec.name == name {
			return sec
		}
	}
	sec := &section{name: name}
	f.sections = append(f.sections, sec)
	return sec
}

// addLine reads a section header or a setting, and returns the setting. The key ends at one of
// separators.
func (f *iniFile) addLine(line, separators, file string, number int) (*setting, error) {
	end := strings.IndexAny(line, separators)
	switch {
	case len(f.sections) > maxPrograms:
		return nil, errTooManyPrograms
	case strings.HasPrefix(line, "[") && strings.HasSuffix(line, "]"):
		f.current = f.findOrAddSection(line[1 : len(line)-1])
		return nil, nil
	case end < 1:
		return nil, fmt.Errorf("%s is neither [section] nor key=value", formatPosition(file, number))
	case f.current == nil:
		return nil, fmt.Errorf("%s comes before the first [section]", formatPosition(file, number))
	case len(f.current.settings) == maxSettings:
		return nil, fmt.Errorf("%s: a section has at most %d settings", formatPosition(file, number), maxSettings)
	}
	s := &setting{file: file, Key: strings.TrimSpace(line[:end]), Text: strings.TrimSpace(line[end+1:]), Line: number}
	f.current.settings = append(f.current.settings, s)
	return s, nil
}
